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

void AppliedIndex::stop_at(RaftNode owner, RaftIndex index, std::function<void()> reached) {
    const std::lock_guard lock(mutex_);
    stops_.insert_or_assign(owner, Stop{index, std::move(reached)});
    update_next_stop();
}

bool AppliedIndex::pass_stops() {
    const RaftIndex applied = load();
    if (applied < next_stop()) return false;
    std::vector<std::function<void()>> due;
    {
        const std::lock_guard lock(mutex_);
        for (auto& [owner, stop] : stops_)
            if (stop.index == applied) due.push_back(std::move(stop.reached));
        std::erase_if(stops_, [&](const auto& each) { return each.second.index <= applied; });
        update_next_stop();
    }
    for (const auto& reached : due) reached();
    return true;
}

void AppliedIndex::update_next_stop() {
    RaftIndex lowest = UINT64_MAX;
    for (const auto& [owner, stop] : stops_) lowest = std::min(lowest, stop.index);
    next_stop_.store(lowest);
}

}  // namespace aerolith
