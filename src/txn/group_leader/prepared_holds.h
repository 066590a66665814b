#pragma once

#include "txn/group_leader/key_lock_table.h"
#include "txn/group_leader/pending_commit.h"

namespace aerolith {

/// The row locks that a commit group keeps between PREPARE TRANSACTION and COMMIT PREPARED or
/// ROLLBACK PREPARED. The writes are stored in the system group meanwhile, so no key is pending. Not thread-safe.
class PreparedHolds {
  public:
    /// The value that the group logs for a prepared transaction.
    struct Record {
        std::vector<KeyLock> locks;
        KeyLockRanges spilled_locks;
        void fields(auto& archive) { archive(locks, spilled_locks); }
    };
    /// GlobalTransactionId::node of the lock holders. No gateway has this number, so none can release their locks.
    static constexpr RaftNode kNoGateway = 0;

    explicit PreparedHolds(KeyLockTable& locks) : locks_(locks) {}

    /// Returns the lock holders by the ID of their prepared transaction.
    const std::map<std::string, GlobalTransactionId>& all() const { return holds_; }
    /// Takes the locks without checking for conflicts, and releases those of an earlier transaction with this ID.
    void add(const std::string& id, const Record& record);
    /// Releases the locks, if the group has any.
    void remove(const std::string& id);
    /// Sets KeyLockTable::Holder::is_committing for the prepared transaction that `share` ends, if any.
    void set_committing(const CommitShare& share, bool is_committing);

  private:
    KeyLockTable& locks_;
    std::map<std::string, GlobalTransactionId> holds_;
    std::uint64_t last_number_ = 0;
};

}  // namespace aerolith
