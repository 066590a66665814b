#include "cluster/replica/leader_watch.h"

#include <algorithm>
#include <utility>

namespace aerolith {

LeaderWatch::Request LeaderWatch::begin_request(std::int64_t bound, std::int64_t now) {
    Request request = std::make_shared<const bool>();
    std::unique_lock lock(mutex_);
    const bool was_waiting = has_timers(now);
    requests_.emplace_back(request, Timer{bound, now});
    lock.unlock();
    if (!was_waiting) wake_();
    return request;
}

void LeaderWatch::note_failure(std::uint8_t kind, std::int64_t bound, std::int64_t now) {
    std::unique_lock lock(mutex_);
    const bool was_waiting = has_timers(now);
    Failures& failures = failures_.try_emplace(kind, Failures{{bound, now}}).first->second;
    failures.uncounted +=
        std::min(now - std::exchange(failures.timer.updated_at, now), bound / kMinFailures);
    lock.unlock();
    if (!was_waiting) wake_();
}

void LeaderWatch::note_success(std::uint8_t kind) {
    const std::lock_guard lock(mutex_);
    failures_.erase(kind);
}

bool LeaderWatch::is_waiting(std::int64_t now) const {
    const std::lock_guard lock(mutex_);
    return has_timers(now);
}

bool LeaderWatch::has_timers(std::int64_t now) const {
    return !requests_.empty() || std::ranges::any_of(failures_, [now](const auto& each) {
        return now - each.second.timer.updated_at <= each.second.timer.bound;
    });
}

LeaderWatch::Verdict LeaderWatch::poll(const Observation& seen, std::int64_t now) {
    const std::lock_guard lock(mutex_);
    if (seen.term != last_.term) begin_term(seen.term, now);
    if (seen.last_index > last_.last_index && seen.last_index < seen.confirmed_elsewhere)
        catches_up_until_ = now + 2 * timeout_;
    const Verdict verdict{poll_log(seen, now), poll_requests(seen, now)};
    last_ = seen;
    if (std::max(verdict.log, verdict.requests) == Lateness::kOverdue) {
        was_overdue_ = true;
        overdue_at_ = now;
    } else if (depositions_ > 0 && now - overdue_at_ > kRecoveryTimeouts * timeout_ * factor()) {
        --depositions_;
        overdue_at_ = now;
    }
    return verdict;
}

void LeaderWatch::begin_term(RaftTerm term, std::int64_t now) {
    if (std::exchange(was_overdue_, false))
        depositions_ = std::min(depositions_ + 1, kMaxDepositions);
    last_.term = term;
    term_began_at_ = now;
    log_ = {log_.bound, now};
    for (auto& [request, timer] : requests_) timer = {timer.bound, now};
    failures_.clear();
}

LeaderWatch::Lateness LeaderWatch::advance(Timer& timer, std::int64_t elapsed,
                                           const Observation& seen, std::int64_t now) {
    if (!seen.is_leader_answerable) return Lateness::kNone;
    // A longer interval means that this node has stalled.
    elapsed = std::clamp<std::int64_t>(elapsed, 0, timeout_);
    if (seen.has_large_entry || now < catches_up_until_)
        elapsed /= kSlowdown;
    else if (now - term_began_at_ < 2 * timer.bound)
        elapsed /= 2;  // a new leader first collects the locks
    const std::int64_t bound = timer.bound * factor();
    if (seen.is_in_contact || timer.waited < bound / 2) timer.waited += elapsed;
    if (seen.is_in_contact && timer.waited >= bound) return Lateness::kOverdue;
    return timer.waited >= bound / 2 ? Lateness::kLate : Lateness::kNone;
}

LeaderWatch::Lateness LeaderWatch::poll_log(const Observation& seen, std::int64_t now) {
    const auto is_behind = [](const Observation& each) {
        return !each.has_applied_term ||
               each.applied < std::max(each.last_index, each.confirmed_elsewhere);
    };
    const std::int64_t elapsed = now - std::exchange(log_.updated_at, now);
    if (is_behind(seen) && is_behind(last_) && seen.applied == last_.applied)
        return advance(log_, elapsed, seen, now);
    log_.waited = 0;
    return Lateness::kNone;
}

LeaderWatch::Lateness LeaderWatch::poll_requests(const Observation& seen, std::int64_t now) {
    Lateness worst = Lateness::kNone;
    std::erase_if(requests_, [](const auto& each) { return each.first.expired(); });
    for (auto& [request, timer] : requests_) {
        const std::int64_t elapsed = now - std::exchange(timer.updated_at, now);
        worst = std::max(worst, advance(timer, elapsed, seen, now));
    }
    for (auto& [kind, failures] : failures_) {
        if (now - failures.timer.updated_at > failures.timer.bound) continue;
        const std::int64_t before = failures.timer.waited;
        worst = std::max(worst, advance(failures.timer, failures.uncounted, seen, now));
        // After a pause, the latest failure counts only when the quorum has responded again.
        failures.uncounted =
            failures.timer.waited > before
                ? 0
                : std::min(failures.uncounted, failures.timer.bound / kMinFailures);
    }
    return worst;
}

}  // namespace aerolith
