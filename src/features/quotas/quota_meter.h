#pragma once

#include <deque>

#include "features/quotas/node_quotas.h"
#include "txn/writes/storage_meter.h"

namespace aerolith {

class SessionContext;

/// The StorageMeter of a session. It first charges a write with its full size, and reads the sizes of the replaced rows
/// only if the node's credit does not cover that, or if they are many.
class QuotaMeter final : public StorageMeter {
  public:
    explicit QuotaMeter(SessionContext& session) : session_(session) {}
    ~QuotaMeter() override { end_transaction(); }

    std::unique_ptr<StorageMeter> make_sibling() override;
    bool covers(Oid owner) override { return !quotas_for(owner).empty(); }
    void assign(std::uint32_t index, Oid owner) override;
    Status record(Transaction& transaction, std::string_view key, std::size_t added,
                  std::optional<std::size_t> replaced) override;
    Status add(Transaction& transaction, std::uint32_t index, std::size_t bytes) override;
    void drop(std::uint32_t index) override;
    Status transfer(Transaction& transaction, const KeySpan& span, Oid from, Oid to) override;
    Status charge_copy(Transaction& transaction, const DatabaseDescriptor& copy, Oid source,
                       Timestamp at) override;
    Status check(Transaction& transaction, Point point) override;
    std::vector<QuotaCharge> charges() const override;
    void roll_back_to(std::uint32_t savepoint) override;
    void end_transaction() override;

    /// Charges the change in size of a definition to the quotas that cover both its old and its new owner. Growth that
    /// `is_waived` needs no room, and in turn earns no credit when the transaction shrinks a definition.
    Status charge_definition(Transaction& transaction, Oid from, Oid to, std::int64_t bytes,
                             bool is_waived);
    /// Charges the committed objects of pg_database_owner to the quotas that cover them only `after` the change.
    Status transfer_database(Transaction& transaction, const DatabaseDescriptor& before,
                             const DatabaseDescriptor& after);

  private:
    /// The transaction's use of one quota.
    struct Reservation {
        QuotaAccountPtr account;
        Timestamp version;
        std::int64_t growth = 0;  ///< an upper bound until settle()
        std::int64_t held = 0;
        std::int64_t waived = 0;  ///< in addition to `growth`
    };
    /// The quotas that cover one owner.
    using Payer = std::vector<Reservation*>;
    /// The growth of one payer between two savepoints.
    struct Entry {
        std::uint32_t savepoint;
        const Payer* payer;
        std::int64_t growth = 0, waived = 0;
    };
    struct ReplacedKey {
        std::string key;
        std::size_t entry;
    };
    struct DroppedIndex {
        std::uint32_t index;
        std::size_t entry;
        bool is_settled = false;
    };

    NodeQuotas& node();
    QuotaSet quotas_for(Oid owner);
    const Payer& payer_of(const QuotaSet& quotas);
    /// Returns the position of the payer's current Entry.
    std::size_t entry_of(const Payer& payer);
    void grow(std::size_t entry, std::int64_t bytes);
    void waive(std::size_t entry, std::int64_t bytes);
    Status charge(Transaction& transaction, const Payer& payer, std::int64_t bytes);
    /// Returns the size of the rows in `span` that the transaction sees.
    Result<std::int64_t> visible_bytes(Transaction& transaction, const KeySpan& span);
    Status settle_replaced(Transaction& transaction);
    Status settle_dropped(Transaction& transaction);
    Status reserve(Transaction& transaction);
    void give_back_surplus();

    SessionContext& session_;
    NodeQuotas* node_ = nullptr;
    std::map<Oid, Reservation> reservations_;
    std::map<QuotaSet, Payer> payers_;
    std::map<std::uint32_t, const Payer*> assigned_;  // by index
    std::deque<Entry> entries_;
    std::vector<ReplacedKey> replaced_;
    std::vector<DroppedIndex> dropped_;
    std::size_t replaced_key_bytes_ = 0;
    std::int64_t unchecked_ = 0;  // bytes added since the last reserve()
    bool is_prepaid_ = false, is_committing_ = false;
};

}  // namespace aerolith
