#include "txn/gateway/group_locks.h"

#include "txn/locks/lock_wait_event.h"
#include "txn/locks/lock_wait_timer.h"

namespace aerolith {

// NOLINTNEXTLINE(bugprone-exception-escape): only bad_alloc
GroupLocks::~GroupLocks() {
    release_after(0);
    groups_.end_transaction(id_);
}

HeldKeyLocks GroupLocks::held_in(GroupId group) {
    const std::lock_guard lock(mutex_);
    const auto found = locks_.find(group);
    if (found == locks_.end()) return {};
    InGroup& locks = found->second;
    locks.lease.is_active = false;
    locks.lease.granted = {};
    return {locks.count(), locks.token, locks.lease.returned};
}

std::vector<LockCondition> GroupLocks::named_in(GroupId group,
                                                const std::vector<LockCondition>& conditions,
                                                std::size_t limit) const {
    std::vector<LockCondition> named;
    const auto found = locks_.find(group);
    if (found == locks_.end() || conditions.empty()) return named;
    std::vector<std::uint64_t> hashes;
    for (const Held& each : found->second.held)
        hashes.push_back(LockManager::row_tag(each.lock.key).low);
    std::ranges::sort(hashes);
    for (const LockCondition& lock : conditions) {
        if (named.size() == limit) break;
        if (lock.is_from_commit_group && lock.since != Timestamp() &&
            std::ranges::binary_search(hashes, lock.name.low))
            named.push_back(lock);
    }
    return named;
}

std::vector<GroupId> GroupLocks::locked_groups() const {
    std::vector<GroupId> groups;
    for (const auto& [group, locks] : locks_)
        if (locks.count() > 0) groups.push_back(group);
    return groups;
}

void GroupLocks::add_attempt(const CommitId& id) {
    const std::lock_guard lock(mutex_);
    attempts_.push_back(id);
}

// Reads `id_` only if there are locks, because the constructor may still be running.
std::optional<ReportLocks::Claim> GroupLocks::report(GroupId group, LockBudget& budget) {
    const std::lock_guard lock(mutex_);
    ++reports_;
    const auto found = locks_.find(group);
    if (found == locks_.end() || found->second.count() == 0) return std::nullopt;
    InGroup& locks = found->second;
    locks.lease.is_active = false;
    ReportLocks::Claim claim{{id_, owner_.process_id(), owner_.transaction_id(), last_request_,
                              locks.token, false, std::nullopt, locks.evicted},
                             locks.since,
                             attempts_};
    std::size_t bytes = 0;
    for (const Held& each : locks.held) bytes += memory_of(each.lock);
    budget.add(claim.holder, std::views::transform(locks.held, &Held::lock), bytes);
    return claim;
}

GroupLocks::Held* GroupLocks::newest_lock(std::string_view key) const {
    const auto found = by_key_.find(key);
    return found == by_key_.end() ? nullptr : found->second;
}

bool GroupLocks::holds(std::string_view key, RowLockMode mode) const {
    for (const Held* each = newest_lock(key); each; each = each->earlier)
        if (each->lock.mode >= mode) return true;
    return false;
}

Timestamp GroupLocks::locked_version(std::string_view key) const {
    if (groups_.host().byzantine) return {};  // it is only the leader's claim
    for (const Held* each = newest_lock(key); each; each = each->earlier)
        if (each->lock.mode >= RowLockMode::kShare) return each->version;
    return {};
}

LockKeys GroupLocks::new_request(GroupId group, std::optional<Timestamp> since) {
    LockKeys request{
        id_,   owner_.process_id(),    owner_.transaction_id(), ++last_request_, held_in(group), {},
        false, kGroupWaitSlice.count()};
    // In byzantine mode, rows need the agreement of several members.
    if (!groups_.host().byzantine) request.rows_since = since;
    return request;
}

Result<LockKeys::Answer> GroupLocks::ask(GroupId group, const LockKeys& request) {
    auto answers = TRY(groups_.client().ask_all<LockKeys>({{group, request}}, cancel_));
    TRY(groups_.host().system.reach(answers[group].time, cancel_));
    return std::move(answers[group]);
}

bool GroupLocks::record(GroupId group, const LockKeys& request, LockKeys::Answer& answer,
                        std::size_t index, Sent sent) {
    DEBUG_ASSERT(index < request.locks.size() && index < answer.versions.size());
    const std::lock_guard lock(mutex_);
    if (sent.reports != reports_) return false;
    InGroup& locks = locks_[group];
    if (locks.count() == 0) locks.since = answer.time.timestamp;
    locks.token = answer.token;
    locks.lease = {};
    const KeyLock& granted = request.locks[index];
    const bool has_row = request.rows_since && index < answer.rows.size();
    add(group, {{granted.key, granted.mode, answer.time.timestamp}, answer.versions[index]},
        has_row ? std::move(answer.rows[index]) : std::nullopt, sent.visible);
    return true;
}

void GroupLocks::add(GroupId group, Held granted, std::optional<PrefetchedVersions::Version> row,
                     Timestamp visible) {
    Held& held = locks_[group].held.emplace_back(std::move(granted));
    held.earlier = newest_lock(held.lock.key);
    if (held.earlier) by_key_.erase(held.lock.key);
    by_key_.emplace(held.lock.key, &held);
    bytes_ += memory_of(held.lock);
    order_.push_back(static_cast<std::uint16_t>(group));
    const bool permits_updates = held.lock.mode == RowLockMode::kKeyShare;
    if (!permits_updates) rows_.on_stronger_lock(held.lock.key);
    // A commit that was not pending at the grant gets a timestamp above all that had been issued by then.
    if (row)
        rows_.add(
            held.lock.key, *std::move(row),
            permits_updates ? std::max(visible, held.lock.granted) : LockedRowCache::kForever);
}

void GroupLocks::unindex(const Held& held) {
    bytes_ -= memory_of(held.lock);
    const auto entry = by_key_.find(held.lock.key);
    DEBUG_ASSERT(entry != by_key_.end());
    if (entry->second == &held) {
        by_key_.erase(entry);  // its key is a view into `held`
        if (held.earlier) by_key_.emplace(held.earlier->lock.key, held.earlier);
        return;
    }
    Held* later = entry->second;
    while (later->earlier != &held) later = later->earlier;
    later->earlier = held.earlier;
}

// Evicts rarely and in bulk, and only before an acquisition: Transaction::put() must find the lock that was just requested.
void GroupLocks::bound_memory() {
    constexpr std::size_t kMinBytes = 4u << 20;
    const SpillSpace* spill = groups_.host().spill;
    if (!spill || bytes_ <= std::max(kMinBytes, spill->lock_bytes())) return;
    const std::lock_guard lock(mutex_);
    for (const std::size_t goal = bytes_ / 2; bytes_ > goal;) {
        InGroup& locks = locks_.at(order_[evicted_++]);
        DEBUG_ASSERT(!locks.held.empty());
        locks.evicted.add(locks.held.front().lock);
        unindex(locks.held.front());
        locks.held.pop_front();
    }
}

Status GroupLocks::relock(GroupId group) {
    constexpr std::size_t kBatchBytes = 2u << 20;
    std::unique_lock lock(mutex_);
    InGroup& own = locks_[group];
    // The leader lacks the locks, so its successor must not restore them.
    own.since = {};
    own.lease = {};
    const std::uint64_t reports = reports_;
    lock.unlock();
    if (own.evicted.count > 0) return locks_lost_error();
    const std::deque<Held>& locks = own.held;
    HeldKeyLocks regained;
    Timestamp since;
    do {
        LockKeys request = new_request(group);
        request.held = regained;
        for (std::size_t bytes = 0; regained.count < locks.size() && bytes < kBatchBytes;)
            bytes += memory_of(request.locks.emplace_back(locks[regained.count++].lock));
        const LockKeys::Answer answer = TRY(ask(group, request));
        if (answer.versions.size() != request.locks.size() ||
            answer.state == LockKeys::Answer::State::kLocksMissing)
            return locks_lost_error();
        regained.token = answer.token;
        if (request.held.count == 0) since = answer.time.timestamp;
    } while (regained.count < locks.size());
    lock.lock();
    own.token = regained.token;
    if (reports == reports_) own.since = since;
    return {};
}

Status GroupLocks::confirm() {
    std::map<GroupId, LockKeys> requests;
    for (const GroupId group : locked_groups()) requests[group] = new_request(group);
    // A new leader rejects numbers below the one that report() has sent.
    for (auto& [group, request] : requests) request.number = last_request_;
    const auto answers = TRY(groups_.client().ask_all(std::move(requests), cancel_));
    for (const auto& [group, answer] : answers)
        if (answer.state != LockKeys::Answer::State::kDone) TRY(relock(group));
    return {};
}

Result<LockOutcome> GroupLocks::acquire(const KeyLock& lock, WaitPolicy policy, Timestamp since) {
    bound_memory();
    if (holds(lock.key, lock.mode) || grant_leased(lock, since, false))
        return LockOutcome::kAcquired;
    GroupId group = groups_.routes().group_of(lock.key);
    const Waiting waiting(wait_event_of(LockClass::kRow));
    LockWaitTimer::Scope timed(
        owner_, {LockManager::row_tag(lock.key), static_cast<std::uint8_t>(lock.mode)});
    Result<LockOutcome> outcome = await_lock(group, lock, policy == WaitPolicy::kBlock, since);
    if (!outcome.ok())
        release_unrecorded({group});
    else if (*outcome != LockOutcome::kNotAvailable)
        timed.set_acquired();
    return outcome;
}

bool GroupLocks::is_any_running(std::span<const GlobalTransactionId> transactions) {
    return std::ranges::any_of(transactions, [&](GlobalTransactionId id) {
        if (!groups_.host().network.is_responsive(id.node)) return false;
        const auto running = groups_.running_at(id.node, cancel_);
        return running.ok() && running->contains(id.number);
    });
}

Result<LockOutcome> GroupLocks::await_lock(GroupId& group, const KeyLock& lock, bool queues,
                                           Timestamp since) {
    using State = LockKeys::Answer::State;
    const Deadline timeout = owner_.lock_deadline();
    Deadline check = Deadline::after(owner_.deadlock_timeout);
    // Without `queues`, only a holder that has ended is waited for, until its outcome is applied.
    std::optional<Deadline> in_doubt;
    bool may_be_victim = true;
    std::optional<Deadline> unowned;  // until when the key may have no owner
    for (LockKeys request = new_request(group, since);;) {
        if (request.locks.empty()) {
            request.locks = {lock};
            request.queues = queues;
            request_lease(group, request);
        }
        const std::int64_t nanos_left =
            earlier(timeout, check).nanos - current_clock().monotonic_nanos();
        request.wait_millis = static_cast<std::uint32_t>(
            std::clamp<std::int64_t>(nanos_left / 1'000'000 + 1, 1, kGroupWaitSlice.count()));
        const Sent sent = sending();
        LockKeys::Answer answer = TRY(ask(group, request));
        if (answer.state == State::kDone) {
            // A caller that blocks assumes that it has the lock. Only a faulty leader refuses it.
            if (answer.versions.empty() && queues) return locks_lost_error();
            if (answer.versions.empty()) return LockOutcome::kNotAvailable;
            if (!record(group, request, answer, 0, sent)) continue;
            accept_lease(group, request, answer, sent);
            return answer.has_waited ? LockOutcome::kWaited : LockOutcome::kAcquired;
        }
        TRY(cancel_.check());
        if (timeout.passed()) return lock_timeout_error();
        if (answer.state != State::kMoved) unowned.reset();
        if (answer.state == State::kWaiting && !in_doubt)
            in_doubt = Deadline::after(groups_.host().system.timeouts().release);
        if (answer.state == State::kMoved) {
            if (!unowned) unowned = groups_.host().system.next_leader_deadline();
            TRY(groups_.routes().reroute(*unowned, cancel_));
            group = groups_.routes().group_of(lock.key);
            request = new_request(group, since);
        } else if (answer.state == State::kLocksMissing) {
            TRY(relock(group));
            request = new_request(group, since);
        } else if (!queues && (in_doubt->passed() || is_any_running(answer.committers))) {
            release_unrecorded({group});
            return LockOutcome::kNotAvailable;
        } else if (check.passed()) {
            // The check repeats, because it misses the waits in a group that does not answer. A later check first
            // leaves time for the request that has closed the cycle, which is the victim in PostgreSQL.
            may_be_victim = TRY(check_deadlock(may_be_victim));
            check = Deadline::after(owner_.deadlock_timeout + kGroupWaitSlice);
        }
    }
}

Result<bool> GroupLocks::check_deadlock(bool may_abort) {
    LeaderClient& system = groups_.host().system;
    const Leadership leader = system.current();
    if (leader.leader == 0) return false;
    const CheckDeadlockRequest request{system.head(leader), owner_.process_id(), may_abort};
    // The leader lists the waits twice, and each time a hanging group delays it.
    const Deadline deadline = Deadline::after(system.timeouts().answer + 2 * kGroupWaitSlice);
    Reply reply = TRY(system.call(leader, encode_request(request), deadline, cancel_));
    if (reply.verdict == Verdict::kFailed) return std::move(*reply.error);
    if (reply.verdict != Verdict::kDone) return false;
    return reply.as<bool>();
}

std::size_t GroupLocks::acquire_available(std::span<const KeyLock> locks, Timestamp since,
                                          bool if_unchanged) {
    bound_memory();
    const auto is_granted = [&](const KeyLock& lock) {
        return holds(lock.key, lock.mode) || grant_leased(lock, since, if_unchanged);
    };
    std::size_t granted = 0;
    while (locks.size() <= LeaseDemand::kMaxBatch && granted < locks.size() &&
           is_granted(locks[granted]))
        ++granted;
    return granted + request_available(locks.subspan(granted), since, if_unchanged);
}

std::size_t GroupLocks::request_available(std::span<const KeyLock> locks, Timestamp since,
                                          bool if_unchanged) {
    if (locks.empty()) return 0;
    std::map<GroupId, LockKeys> requests;
    std::vector<GroupId> asked;  // for each lock; 0 if it is held
    for (const KeyLock& lock : locks) {
        const GroupId group = asked.emplace_back(
            holds(lock.key, lock.mode) ? 0 : groups_.routes().group_of(lock.key));
        if (group == 0) continue;
        if (!requests.contains(group)) requests[group] = new_request(group, since);
        requests[group].locks.push_back(lock);
    }
    for (auto& [group, request] : requests) {
        request.number = last_request_;
        if (if_unchanged) request.read_at = since;
        request_lease(group, request);
    }
    const Sent sent = sending();
    auto answers = groups_.client().call_all(requests, cancel_);
    // Keeping the locks after a gap would change the locking order, and cause deadlocks.
    std::set<GroupId> surplus;
    for (auto& [group, answer] : answers) {
        if (answer.ok() && groups_.host().system.reach(answer->time, cancel_).ok() &&
            answer->state != LockKeys::Answer::State::kWaiting)
            continue;
        answer = LockKeys::Answer();
        surplus.insert(group);
    }
    std::map<GroupId, std::size_t> recorded;
    std::size_t count = 0;
    for (; count < locks.size(); ++count) {
        const GroupId group = asked[count];
        if (group == 0) continue;
        if (recorded[group] == answers.at(group)->versions.size() ||
            !record(group, requests[group], *answers.at(group), recorded[group], sent))
            break;
        ++recorded[group];
    }
    for (auto& [group, answer] : answers) {
        if (recorded[group] < answer->versions.size()) surplus.insert(group);
        if (recorded[group] > 0 && !surplus.contains(group))
            accept_lease(group, requests[group], *answer, sent);
    }
    if (!surplus.empty()) release_unrecorded(surplus);
    return count;
}

void GroupLocks::release_after(std::size_t position) {
    if (position <= evicted_) rows_.clear();  // the keys of evicted locks are not known
    std::set<GroupId> changed;
    for (const std::lock_guard lock(mutex_); order_.size() > position; order_.pop_back()) {
        InGroup& locks = locks_.at(order_.back());
        DEBUG_ASSERT(locks.count() > 0);
        if (locks.held.empty()) {
            locks.evicted.truncate(locks.evicted.count - 1);
            --evicted_;
        } else {
            rows_.invalidate(locks.held.back().lock.key);
            unindex(locks.held.back());
            locks.held.pop_back();
        }
        LeasedKeyLocks& leased = locks.lease.returned;
        const bool is_unknown_to_leader = locks.lease.is_active && !leased.locks.empty();
        leased.first = std::min<std::uint64_t>(leased.first, locks.count());
        if (!leased.locks.empty()) leased.locks.pop_back();
        if (!is_unknown_to_leader && !handed_over_.contains(order_.back()))
            changed.insert(order_.back());
    }
    DEBUG_ASSERT(!order_.empty() || (by_key_.empty() && locked_groups().empty() && bytes_ == 0));
    if (!changed.empty()) release_unrecorded(changed);
}

// After a failure, the next request releases the locks, or the leader does once the transaction has ended.
void GroupLocks::release_unrecorded(const std::set<GroupId>& groups) {
    std::map<GroupId, LockKeys> requests;
    for (const GroupId group : groups) requests[group] = new_request(group);
    CancelToken never;
    LeaderClient& system = groups_.host().system;
    // During a leadership transfer, the next leader inherits the locks.
    for (const Deadline deadline = Deadline::after(system.timeouts().release);; system.pause()) {
        for (const auto& [group, answer] : groups_.client().call_all(requests, never))
            if (answer.ok()) requests.erase(group);
        if (requests.empty() || deadline.passed() || system.stopped()) return;
    }
}

}  // namespace aerolith
