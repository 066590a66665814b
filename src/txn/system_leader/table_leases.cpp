#include "txn/system_leader/table_leases.h"

#include <boost/scope_exit.hpp>

#include "common/scoped_value.h"
#include "txn/gateway/catalog_lease.h"
#include "txn/locks/lock_wait_event.h"
#include "txn/protocol/leader_errors.h"

namespace aerolith {

void TableLeases::cover_catalog(Clock& clock, std::chrono::milliseconds grace_period) {
    const std::lock_guard guard(mutex_);
    grace_period_ = grace_period;
    clock_ = &clock;
    DEBUG_ASSERT(leases_.empty());
    start_grace_period();
}

Status TableLeases::await_grace_period(CancelToken& cancel) {
    std::unique_lock guard(mutex_);
    const Deadline deadline = grace_ends_;
    guard.unlock();
    for (Event never; !deadline.passed(); (void)wait(never, deadline, &cancel)) TRY(cancel.check());
    return {};
}

std::uint64_t TableLeases::try_grant(RaftNode node, std::span<const LockName> tables) {
    const std::lock_guard guard(mutex_);
    if (grace_period_ && (requested_.contains(kCatalogLock) ||
                          locks_.may_have_strong_lock({LockClass::kRelation, 0, kCatalogLock})))
        return 0;
    for (const LockName& table : tables) {
        const std::optional<Deadline>& backoff = backoff_of(table.low);
        if (requested_.contains(table.low) || locks_.may_have_strong_lock(table.tag()) ||
            (backoff && !backoff->passed()))
            return 0;
    }
    Lease& lease = leases_[node];
    if (lease.is_recalled) return 0;
    if (lease.number == 0) {
        lease.number = ++last_number_;
        lease.expiry = Deadline::after(kDuration);
        if (grace_period_) lease.tables.insert(kCatalogLock);
    }
    for (const LockName& table : tables) lease.tables.insert(table.low);
    return lease.number;
}

std::uint64_t TableLeases::lease_of(RaftNode node) {
    const std::lock_guard guard(mutex_);
    const auto found = leases_.find(node);
    return found == leases_.end() ? 0 : found->second.number;
}

std::set<RaftNode> TableLeases::holders() {
    const std::lock_guard guard(mutex_);
    std::set<RaftNode> nodes;
    for (const auto& [node, lease] : leases_) nodes.insert(node);
    return nodes;
}

void TableLeases::end(RaftNode node, std::uint64_t through) {
    const std::lock_guard guard(mutex_);
    const auto found = leases_.find(node);
    if (found == leases_.end() || found->second.number > through) return;
    leases_.erase(found);
    if (grace_period_ && through == UINT64_MAX) start_grace_period();
    for (const std::shared_ptr<Event>& waiter : waiters_) waiter->set();
}

Result<LockOutcome> TableLeases::acquire(LockOwner& owner, const LockName& lock, WaitPolicy policy,
                                         CancelToken& cancel) {
    // Frequent strong locks on a table then wait for at most one recall per second.
    static constexpr std::chrono::seconds kBackoff{1};
    if (lock.lock_class != LockClass::kRelation || !(lock_bit(lock.mode) & kStrongModes))
        return locks_.acquire(owner, lock.tag(), lock.mode, policy, cancel);
    {
        const std::lock_guard guard(mutex_);
        requested_.insert(lock.low);
    }
    BOOST_SCOPE_EXIT_ALL(&) {
        const std::lock_guard guard(mutex_);
        requested_.erase(requested_.find(lock.low));
    };
    const auto covers_table = [&](const Lease& lease) {
        if (!lease.tables.contains(lock.low)) return false;
        if (lock.low != kCatalogLock) backoff_of(lock.low) = Deadline::after(kBackoff);
        return true;
    };
    const Deadline deadline = owner.lock_deadline();
    TRY(recall_and_wait(covers_table, deadline, cancel));
    if (lock.low == kCatalogLock) TRY(await_grace_period(cancel));
    // The recall counts towards lock_timeout.
    const ScopedValue timeout(owner.lock_timeout);
    if (!deadline.is_never())
        owner.lock_timeout = std::chrono::ceil<std::chrono::milliseconds>(std::chrono::nanoseconds(
            std::max<std::int64_t>(deadline.nanos - current_clock().monotonic_nanos(), 1)));
    return locks_.acquire(owner, lock.tag(), lock.mode, policy, cancel);
}

bool TableLeases::is_awaited(RaftNode node) {
    const std::lock_guard guard(mutex_);
    const auto found = leases_.find(node);
    return found != leases_.end() && std::ranges::any_of(requested_, [&](std::uint64_t table) {
               return found->second.tables.contains(table);
           });
}

void TableLeases::recall_all(Deadline deadline, CancelToken& cancel) {
    std::unique_lock guard(mutex_);
    const std::uint64_t last = last_number_;
    guard.unlock();
    (void)recall_and_wait([&](const Lease& lease) { return lease.number <= last; }, deadline,
                          cancel);
}

void TableLeases::recall_expired() {
    send_recalls([](const Lease& lease) { return lease.expiry.passed(); });
}

bool TableLeases::send_recalls(const Filter& matches) {
    std::vector<std::pair<RaftNode, std::uint64_t>> recalled;
    {
        const std::lock_guard guard(mutex_);
        for (auto& [node, lease] : leases_) {
            if (!matches(lease)) continue;
            lease.is_recalled = true;
            recalled.emplace_back(node, lease.number);
        }
    }
    for (const auto& [node, number] : recalled) recall_(node, number);
    return !recalled.empty();
}

Status TableLeases::recall_and_wait(const Filter& matches, Deadline deadline, CancelToken& cancel) {
    constexpr std::chrono::milliseconds kMaxInterval{128};
    const Waiting waiting(wait_event_of(LockClass::kRelation));
    // A recall can be lost, and a return is refused while one of the node's sessions is busy.
    for (std::chrono::milliseconds interval{4};; interval = std::min(2 * interval, kMaxInterval)) {
        const auto returned = std::make_shared<Event>();
        {
            const std::lock_guard guard(mutex_);
            if (closed_) return no_leader_error();
            waiters_.push_back(returned);
        }
        BOOST_SCOPE_EXIT_ALL(&) {
            const std::lock_guard guard(mutex_);
            std::erase(waiters_, returned);
        };
        if (!send_recalls(matches)) return {};
        TRY(cancel.check());
        if (deadline.passed()) return lock_timeout_error();
        (void)wait(*returned, earlier(deadline, Deadline::after(interval)), &cancel);
    }
}

void TableLeases::close() {
    const std::lock_guard guard(mutex_);
    closed_ = true;
    for (const std::shared_ptr<Event>& waiter : waiters_) waiter->set();
}

}  // namespace aerolith
