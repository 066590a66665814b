#include "txn/locks/index_leases.h"

#include "txn/locks/lock_wait_event.h"

namespace aerolith {

bool IndexLeases::try_enter(LockOwner& owner, std::uint32_t index) {
    if (owner.row_indexes_.contains(index)) return true;
    const std::lock_guard lock(mutex_);
    Index& state = indexes_[index];
    if (state.holder) return false;
    owner.row_indexes_.insert(index);
    ++state.owners;
    return true;
}

Result<bool> IndexLeases::enter(LockOwner& owner, std::uint32_t index, CancelToken& cancel) {
    // On a shared index, other transactions then wait for at most one recall per second.
    constexpr std::chrono::seconds kBackoff{1};
    constexpr std::chrono::milliseconds kMaxRecallInterval{128};
    if (try_enter(owner, index)) return true;
    const Waiting waiting(wait_event_of(LockClass::kRow));
    const Deadline timeout = owner.lock_deadline();
    // A recall can be lost, or overtake the reply that grants the lease.
    for (std::chrono::milliseconds interval{2}; !try_enter(owner, index);
         interval = std::min(2 * interval, kMaxRecallInterval)) {
        TRY(cancel.check());
        if (timeout.passed()) return lock_timeout_error();
        const auto returned = std::make_shared<Event>();
        std::function<void()> recall;
        {
            const std::lock_guard lock(mutex_);
            if (closed_) return false;
            backoff_of(index) = Deadline::after(kBackoff);
            const auto found = indexes_.find(index);
            if (found == indexes_.end() || !found->second.holder) continue;
            found->second.waiters.push_back(returned);
            recall = found->second.recall;
        }
        recall();
        (void)wait(*returned, earlier(timeout, Deadline::after(interval)), &cancel);
    }
    return true;
}

void IndexLeases::leave(LockOwner& owner) {
    if (owner.row_indexes_.empty()) return;
    const std::lock_guard lock(mutex_);
    for (const std::uint32_t index : owner.row_indexes_) {
        const auto found = indexes_.find(index);
        if (found->second.holder == &owner) end_lease(found->second);
        if (--found->second.owners == 0) indexes_.erase(found);
    }
    owner.row_indexes_.clear();
}

bool IndexLeases::try_lease(LockOwner& owner, std::uint32_t index, std::function<void()> recall) {
    if (!try_enter(owner, index)) return false;
    const std::lock_guard lock(mutex_);
    Index& state = indexes_.at(index);
    const std::optional<Deadline>& backoff = backoff_of(index);
    if (state.owners > 1 || (backoff && !backoff->passed())) return false;
    state.holder = &owner;
    state.recall = std::move(recall);
    return true;
}

void IndexLeases::end_leases(LockOwner& owner) {
    const std::lock_guard lock(mutex_);
    for (const std::uint32_t index : owner.row_indexes_)
        if (Index& state = indexes_.at(index); state.holder == &owner) end_lease(state);
}

void IndexLeases::end_lease(Index& index) {
    index.holder = nullptr;
    for (const std::shared_ptr<Event>& waiter : std::exchange(index.waiters, {})) waiter->set();
}

bool IndexLeases::is_awaited(const std::set<const LockOwner*>& holders) {
    const std::lock_guard lock(mutex_);
    for (const auto& [id, index] : indexes_)
        if (!index.waiters.empty() && holders.contains(index.holder)) return true;
    return false;
}

void IndexLeases::close() {
    const std::lock_guard lock(mutex_);
    closed_ = true;
    for (auto& [id, index] : indexes_)
        for (const std::shared_ptr<Event>& waiter : std::exchange(index.waiters, {})) waiter->set();
}

}  // namespace aerolith
