#pragma once

#include "ddl/subscriptions/subscription_records.h"
#include "storage/encoding/fields.h"
#include "txn/transaction.h"

// Subscriptions are system rows outside the catalog. Every node has them, but backups and copies of a database do not,
// because a copy would consume the replication slot of the original. On-disk format; do not change:
//   system index 14: key = Record::kTag, then the parts of Record::key() (big endian); value = Record::fields()
namespace aerolith {

/// Reads and writes the records of subscription_records.h through a transaction. Reads see everything that this node
/// has applied, and the transaction's own writes.
class SubscriptionStore {
  public:
    explicit SubscriptionStore(Transaction& transaction) : transaction_(transaction) {}

    /// Returns the storage key with these parts, or with fewer parts a prefix of keys.
    static std::string key_of(char tag, auto... parts) {
        constexpr std::uint32_t kSubscriptionIndex = 14;
        std::string key;
        append_big(key, kSubscriptionIndex);
        key += tag;
        (append_big(key, parts), ...);
        return key;
    }

    /// Returns the records whose keys begin with `parts`, in key order.
    template <class Record>
    Result<std::vector<Record>> list(auto... parts) const {
        std::vector<Record> all;
        TRY(scan(KeySpan::of_prefix(key_of(Record::kTag, parts...)), Direction::kForward, SIZE_MAX,
                 [&](std::string_view, std::string_view row) {
                     return decode(row, all.emplace_back());
                 }));
        return all;
    }
    /// Returns the last record whose key begins with `parts`, or nullopt if there is none.
    template <class Record>
    Result<std::optional<Record>> find(auto... parts) const {
        std::optional<Record> found;
        TRY(scan(
            KeySpan::of_prefix(key_of(Record::kTag, parts...)), Direction::kReverse, 1,
            [&](std::string_view, std::string_view row) { return decode(row, found.emplace()); }));
        return found;
    }
    /// Locks a record until the transaction ends. Returns its newest version, or nullopt if it does not exist.
    template <class Record>
    Result<std::optional<Record>> lock(RowLockMode mode, auto... parts) const {
        const std::string key = key_of(Record::kTag, parts...);
        TRY(transaction_.lock_row(key, mode));
        RowBuffer row;
        std::optional<Record> found;
        if (TRY(transaction_.latest(key, row)).exists()) TRY(decode(row.view(), found.emplace()));
        return found;
    }
    /// Locks and then inserts or replaces a record.
    template <class Record>
    Status put(const Record& record) const {
        const std::string key =
            std::apply([](auto... parts) { return key_of(Record::kTag, parts...); }, record.key());
        FieldWriter writer;
        writer(record);
        TRY(transaction_.lock_row(key, RowLockMode::kUpdate));
        return transaction_.put(key, writer.take(), PutKind::kReplace);
    }
    /// Locks and deletes the records whose keys begin with `parts`.
    template <class Record>
    Status erase(auto... parts) const {
        return erase_prefix(key_of(Record::kTag, parts...));
    }

    /// Returns the first `limit` keys of `span`.
    Result<std::vector<std::string>> keys(KeySpan span, std::size_t limit) const;
    /// Returns the subscription or origin with this name, or nullopt.
    Result<std::optional<SubscriptionRecord>> find_subscription(Oid database,
                                                                std::string_view name) const;
    Result<std::optional<OriginRecord>> find_origin(std::string_view name) const;
    /// Serializes the transactions that choose a name or an identifier.
    Status lock_names() const;
    /// Creates an origin and returns its identifier. Fails with 23505 if the name is taken.
    Result<std::uint32_t> create_origin(std::string name) const;
    /// Deletes a subscription with all its records.
    Status erase_subscription(const SubscriptionRecord& subscription) const;

  private:
    using Visit = std::function<Status(std::string_view key, std::string_view row)>;

    static Status decode(std::string_view row, auto& record) {
        FieldReader reader(row);
        reader(record);
        if (reader.finish().ok()) return {};
        return Error(SqlState::kDataCorrupted,
                     "could not decode a subscription: the record is corrupt");
    }
    Status scan(KeySpan span, Direction direction, std::size_t limit, const Visit& visit) const;
    Status erase_prefix(const std::string& prefix) const;

    Transaction& transaction_;
};

}  // namespace aerolith
