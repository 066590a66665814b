#pragma once

#include "replication/stream/change_stream.h"
#include "txn/locks/lock_manager.h"
#include "txn/transaction_manager.h"

namespace aerolith {

/// The cluster-wide exclusive lock on a slot's name. It is a session-level lock, so it survives a change of leader. If
/// the leader revokes it from an unreachable node, the user's token is cancelled and session() can no longer commit.
class SlotLock {
  public:
    SlotLock(TransactionManager& transactions, std::string_view name, const SlotUser& user);
    ~SlotLock();
    SlotLock(const SlotLock&) = delete;

    /// Returns false if another process has the lock and `waits` is false.
    Result<bool> acquire(bool waits);
    /// Returns the registration that owns the lock, for transactions on the slot.
    SessionSlot& session() { return *session_; }

    /// Returns the process that holds the slot `name` according to `locks`.
    static std::optional<std::int32_t> holder(const std::vector<LockManager::Listed>& locks,
                                              std::string_view name);

  private:
    LockManager& locks_;
    const LockTag tag_;
    const std::unique_ptr<SessionSlot> session_;
};

}  // namespace aerolith
