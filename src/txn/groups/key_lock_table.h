#pragma once

#include <map>
#include <unordered_map>

#include "runtime/wait.h"
#include "txn/groups/group_messages.h"

namespace aerolith {

/// The row locks of one commit group. Unlike in a LockTable, no fiber owns a wait: a request stays queued between the
/// calls of its gateway. Not thread-safe.
class KeyLockTable {
  public:
    struct Holder {
        std::int32_t process_id = 0;
        std::uint32_t transaction_id = 0;
        std::uint64_t request = 0;  ///< the newest LockKeys::number
        std::vector<KeyLock> locks;
        LockToken token;
        std::optional<KeyLock> awaited;
        std::shared_ptr<Event> wakeup;  ///< set when `awaited` is granted or withdrawn
        bool has_waited = false;
        bool is_committing = false;  ///< only the outcome of the commit releases the locks
        Deadline check_at;           ///< when to check that the transaction still runs

        bool has(const HeldKeyLocks& held) const {
            return held.count == 0 || (held.count <= locks.size() && held.token == token);
        }
    };

    /// Sets LockToken::leader. Call it first.
    void set_leader(RaftIndex index) { last_token_.leader = index; }
    /// Returns the transaction's locks, which are initially none. The reference is valid until remove().
    Holder& holder(GlobalTransactionId id);
    const std::map<GlobalTransactionId, Holder>& holders() const { return holders_; }
    /// Returns the other holders of conflicting locks.
    std::vector<const Holder*> conflicts(const Holder& holder, const KeyLock& lock) const;
    /// Grants the lock without checking for conflicts.
    void grant(Holder& holder, KeyLock lock);
    /// REQUIRES: the lock has conflicts, and the holder is not queued.
    void enqueue(Holder& holder, const KeyLock& lock);
    /// Withdraws the holder's queued request, and releases all but its first `count` locks.
    void truncate(Holder& holder, std::size_t count);
    void remove(GlobalTransactionId id);
    /// Omits committing transactions and the waits for them, because their clients may have the outcome already.
    ListKeyLocks::Answer list(bool only_waiting) const;

  private:
    struct Row {
        std::vector<std::pair<const Holder*, RowLockMode>> grants;
        std::vector<Holder*> queue;
    };
    void grant_waiters(const std::string& key);

    LockToken last_token_;
    std::map<GlobalTransactionId, Holder> holders_;
    std::unordered_map<std::string, Row> rows_;
};

}  // namespace aerolith
