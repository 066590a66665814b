#pragma once

#include <memory>
#include <optional>
#include <vector>

#include "common/oid.h"
#include "common/result.h"
#include "storage/encoding/key_value.h"
#include "storage/timestamp.h"

namespace aerolith {

struct DatabaseDescriptor;
struct QuotaCharge;
class Transaction;

/// Measures how much the transactions of one SessionSlot add to the stored data, and fails them with 53100 if that
/// exceeds a storage quota. Sizes are bytes of keys and rows. Only the writes to indexes that were passed to assign() in
/// the same transaction are measured.
class StorageMeter {
  public:
    virtual ~StorageMeter() = default;

    /// Returns a meter for another slot whose transactions work for the same session. Its user must call check() with
    /// kCommit.
    virtual std::unique_ptr<StorageMeter> make_sibling() = 0;

    /// Returns whether a quota covers the objects of `owner` in the session's database.
    virtual bool covers(Oid owner) = 0;
    /// Charges the following writes to `index` to the quotas of `owner`.
    virtual void assign(std::uint32_t index, Oid owner) = 0;

    /// Records a write that is about to be made. `added` is 0 for a deletion. `replaced` is the size of the key's
    /// previous version, or nullopt if that is the committed version and has not been read.
    virtual Status record(Transaction& transaction, std::string_view key, std::size_t added,
                          std::optional<std::size_t> replaced) = 0;
    /// Records bytes that are stored for `index` other than by a write to it.
    virtual Status add(Transaction& transaction, std::uint32_t index, std::size_t bytes) = 0;
    /// Records that the commit removes all rows of `index`.
    virtual void drop(std::uint32_t index) = 0;
    /// Charges the rows of `span` to the quotas that cover `to` and not `from`. Fails with 42501 if the rows would leave
    /// a quota, unless the current role is a superuser.
    virtual Status transfer(Transaction& transaction, const KeySpan& span, Oid from, Oid to) = 0;
    /// Charges the size of database `source` at `at` for its new `copy`, in place of all later writes of the transaction.
    virtual Status charge_copy(Transaction& transaction, const DatabaseDescriptor& copy, Oid source,
                               Timestamp at) = 0;

    enum class Point : std::uint8_t { kStatementEnd, kCommit };
    /// Reserves room for the growth so far.
    virtual Status check(Transaction& transaction, Point point) = 0;
    /// Returns the reservations, which a prepared transaction keeps.
    virtual std::vector<QuotaCharge> charges() const = 0;
    /// Forgets what was recorded since the savepoint was created.
    virtual void roll_back_to(std::uint32_t savepoint) = 0;
    virtual void end_transaction() = 0;

    bool is_active = false;              ///< a quota covers a write of this transaction
    std::uint32_t newest_savepoint = 0;  ///< the last one that the transaction has created
    std::uint32_t assigned_table = 0;    ///< the storage of the last table; see assign_storages()
    /// Set while a row is deleted. Its index entries and history may take space, which must not prevent the deletion.
    bool is_deleting = false;
    /// Set while the old and the new version of a large value both exist.
    bool is_replacing = false;
};

/// Sets a flag of a meter, which may be nullptr, until the scope ends.
class MeterScope {
  public:
    MeterScope(StorageMeter* meter, bool StorageMeter::*flag)
        : flag_(meter && !(meter->*flag) ? &(meter->*flag) : nullptr) {
        if (flag_) *flag_ = true;
    }
    ~MeterScope() {
        if (flag_) *flag_ = false;
    }
    MeterScope(const MeterScope&) = delete;
    MeterScope& operator=(const MeterScope&) = delete;

  private:
    bool* const flag_;
};

}  // namespace aerolith
