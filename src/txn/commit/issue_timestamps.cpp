
#include "cluster/commands/originated.h"
#include "cluster/commands/timestamp_advance.h"
#include "runtime/timeout_scale.h"
#include "txn/commit/commit_pipeline.h"

namespace aerolith {

/// Waits until `commit` is applied. Gives up after a while, because a commit that fails never is.
static void await_applied(Replica& replica, Timestamp commit, CancelToken& cancel) {
    constexpr std::chrono::milliseconds kPatience{100};
    const auto applied = std::make_shared<Event>();
    replica.when_visible(commit, [applied] { applied->set(); });
    (void)wait(*applied, Deadline::after(kPatience * failure_timeout_scale), &cancel);
}

Result<Timestamp> CommitPipeline::issue_timestamps(std::uint32_t count,
                                                   const std::atomic<bool>& ended,
                                                   CancelToken& cancel) {
    // Below the election timeout, so that timestamps stay close to the wall clock after a failover.
    constexpr std::chrono::milliseconds kReserve{350};
    std::unique_lock lock(mutex_);
    // A faulty leader can use up the timestamps, and they must not wrap around.
    if (oracle_.last().value >= UINT64_MAX - count) [[unlikely]]
        return Error(SqlState::kProgramLimitExceeded,
                     "could not issue a timestamp: no timestamps are left")
            .hint("Move the data to a new cluster with pg_dump.");
    const Timestamp last{oracle_.next().value + count - 1};
    oracle_.advance_to(last);
    issued_at_ = clock_.monotonic_nanos();
    const Timestamp commit = last_commit_;
    const auto is_decided = [&] { return commit <= std::max(visible(), decided_through_); };
    // One caller renews the reservation early, so that the others need not wait for the log.
    if (last <= reserved_ && timestamp_after(last, kReserve / 3) <= reserving_) {
        // Another entry would decide the commit too, but each caller would log its own.
        if (!is_decided()) {
            lock.unlock();
            await_applied(replica_, commit, cancel);
            lock.lock();
        }
        if (is_decided()) return last;
    }

    const Timestamp mark = timestamp_after(last, kReserve);
    reserving_ = std::max(reserving_, mark);
    // The origin makes this a term with commits for OriginRegistry::had_commits_between().
    PendingProposal advance(
        replica_, encode_entry(OriginatedCommand{{}, encode_entry(TimestampAdvance{mark})}));
    lock.unlock();
    // Unlike a commit, a reservation has no outcome that a cancelled caller has to wait for.
    TRY(advance.await_or_fail(cancel, [&] { return !ended && !cancel.is_cancelled(); }));
    lock.lock();
    reserved_ = std::max(reserved_, mark);
    decided_through_ = std::max(decided_through_, commit);
    return last;
}

std::optional<CommitPipeline::NewestTimestamp> CommitPipeline::newest_timestamp() {
    // Ending a reservation that is in use would make a client wait for the log.
    constexpr std::int64_t kPauseNanos = 250'000'000;
    const std::lock_guard lock(mutex_);
    const Timestamp last = oracle_.last();
    if (last_commit_ > std::max(visible(), decided_through_) ||
        last > std::max(visible(), reserved_))
        return std::nullopt;
    const bool is_final = clock_.monotonic_nanos() - issued_at_ >= kPauseNanos;
    if (is_final) reserving_ = {};
    return NewestTimestamp{last, is_final};
}

}  // namespace aerolith
