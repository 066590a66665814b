// Implements WaitPolicy::kOutwait: waiting for the current holders of a lock without acquiring it.
#include <algorithm>

#include "common/assert.h"
#include "common/mutex_held.h"
#include "txn/locks/lock_table.h"
#include "txn/locks/lock_wait_event.h"
#include "txn/locks/lock_wait_timer.h"

namespace aerolith {

Error LockTable::closed_error() {
    return Error(SqlState::kCannotConnectNow,
                 "could not acquire lock because this node is no longer the leader");
}

Result<LockOutcome> LockTable::outwait(LockOwner& owner, const LockTag& tag, std::uint8_t mode,
                                       CancelToken& cancel) {
    LockOutwaiter waiter{&owner, tag, lock_conflicts(tag.lock_class, mode)};
    move_weak_locks_here(tag);
    Partition& partition = partition_of(tag);
    {
        std::lock_guard lock(partition.mutex);
        auto found = partition.entries.find(tag);
        if (found == partition.entries.end()) return LockOutcome::kNotAvailable;
        for (const Grant& grant : found->second.grants) {
            if (grant.owner != &owner && (grant.mask & waiter.conflicts))
                waiter.holders.push_back(grant.owner);
        }
        if (waiter.holders.empty()) return LockOutcome::kNotAvailable;
        if (closed_.load()) return closed_error();
        partition.outwaiters.push_back(&waiter);
    }
    const Deadline give_up = owner.lock_deadline();
    const Waiting waiting(wait_event_of(tag.lock_class));
    LockWaitTimer::Scope timed(owner, {tag, mode});
    const WaitResult result = wait(waiter.event, give_up, &cancel);
    if (result != WaitResult::kReady) {
        std::unique_lock lock(partition.mutex);
        if (std::erase(partition.outwaiters, &waiter) == 0) {
            lock.unlock();
            wait_uninterrupted(waiter.event);
        }
        if (result == WaitResult::kCancelled) return cancel.error();
        return lock_timeout_error();
    }
    if (waiter.refused) return closed_error();
    timed.set_acquired();
    return LockOutcome::kNotAvailable;
}

/// Makes the kOutwait waiters on `tag` also wait for `owner`, which has inherited the lock from a holder.
void LockTable::join_outwaited(const LockTag& tag, const LockOwner& owner, LockMask mask) {
    Partition& partition = partition_of(tag);
    std::lock_guard lock(partition.mutex);
    for (LockOutwaiter* waiter : partition.outwaiters) {
        if (waiter->tag == tag && (mask & waiter->conflicts)) waiter->holders.push_back(&owner);
    }
}

/// Notifies kOutwait waiters of a release. `left` is the set of modes that the owner still holds. REQUIRES: the
/// partition's mutex is held.
void LockTable::notify_outwaiters(Partition& partition, const LockTag& tag, const LockOwner& owner,
                                  LockMask left) {
    DEBUG_ASSERT(is_held(partition.mutex));
    std::erase_if(partition.outwaiters, [&](LockOutwaiter* waiter) {
        if (waiter->tag != tag || (left & waiter->conflicts)) return false;
        std::erase(waiter->holders, &owner);
        if (!waiter->holders.empty()) return false;
        waiter->event.set();  // last: the waiter may be gone afterwards
        return true;
    });
}

/// Fails all kOutwait waiters because the table is closed. REQUIRES: the partition's mutex is held.
void LockTable::refuse_outwaiters(Partition& partition) {
    DEBUG_ASSERT(is_held(partition.mutex));
    for (LockOutwaiter* waiter : std::exchange(partition.outwaiters, {})) {
        waiter->refused = true;
        waiter->event.set();  // last: the waiter may be gone afterwards
    }
}

}  // namespace aerolith
