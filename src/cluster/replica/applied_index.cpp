#include "cluster/replica/applied_index.h"

namespace aerolith {

void AppliedIndex::wake_waiters() {
    const std::lock_guard lock(mutex_);
    const auto end = waiters_.upper_bound(load());
    for (auto waiter = waiters_.begin(); waiter != end; ++waiter)
        if (!waiter->second->is_set()) waiter->second->set();
}

bool AppliedIndex::await(RaftIndex index, Deadline deadline, CancelToken& cancel) {
    std::unique_lock lock(mutex_);
    if (load() >= index) return true;
    Event applied;
    const auto place = waiters_.emplace(index, &applied);
    lock.unlock();
    const WaitResult result = wait(applied, deadline, &cancel);
    lock.lock();
    waiters_.erase(place);
    return result == WaitResult::kReady;
}

}  // namespace aerolith
