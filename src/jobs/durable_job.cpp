#include "jobs/durable_job.h"

#include "common/statement_boundary.h"
#include "common/unmetered.h"
#include "runtime/failpoint.h"
#include "txn/node/cluster_node.h"

namespace aerolith {

std::uint64_t node_of(NodeStorage& storage) {
    return storage.cluster() ? storage.cluster()->configuration().node : 1;
}

DurableJob::DurableJob(NodeStorage& storage, Job job, StoredJob stored)
    : table_(storage.transactions()),
      job_(std::move(job)),
      stored_(std::move(stored)),
      is_stored_(is_resumed()) {
    stored_.record = job_.record();
    stored_.node = node_of(storage);
}

Status DurableJob::check_claim(const std::optional<StoredJob>& found) const {
    const std::uint64_t number = stored_.record.number;
    if (!found && !is_stored_) return {};
    if (!found || found->claim != stored_.claim)
        return error(SqlState::kQueryCanceled,
                     "job {} was taken over and continues in the background", number)
            .hint("Query aerolith.jobs for its progress and result.");
    if (found->record.state == JobState::kPaused)
        return error(SqlState::kQueryCanceled, "job {} was paused", number)
            .hint(fmt::format("Run RESUME JOB {} to continue it in the background.", number));
    return {};
}

Status DurableJob::check_runs(const std::optional<StoredJob>& found) const {
    TRY(check_claim(found));
    if (!found || found->record.state != JobState::kCancelling) return {};
    return error(SqlState::kQueryCanceled, "job {} was cancelled", stored_.record.number);
}

Status DurableJob::guard(Transaction& transaction) const {
    return check_runs(TRY(JobTable::hold(transaction, stored_.record.number)));
}

Status DurableJob::store(std::string progress, bool has_advanced) {
    constexpr std::size_t kBytesPerMillisecond = 20, kMinMilliseconds = 500;
    stored_.progress = std::move(progress);
    stored_.record = job_.record();
    if (has_advanced) stored_.idle_claims = 0;
    Status stored = table_.change(
        stored_.record.number,
        [&](std::optional<StoredJob>& found) -> Status {
            TRY(check_runs(found));
            found = stored_;
            return {};
        },
        cancel_);
    is_stored_ = is_stored_ || stored.ok();
    if (has_advanced)
        next_checkpoint_ = Deadline::after(std::chrono::milliseconds(
            std::max(kMinMilliseconds, stored_.progress.size() / kBytesPerMillisecond)));
    if (!stored.ok() && stored.error().state() == SqlState::kQueryCanceled) return stored;
    if (has_advanced) TRY(failpoint("job.checkpoint_saved", *cancel_));
    return cancel_->check();
}

Status DurableJob::end(std::optional<StoredJob>& found, const Status& outcome) const {
    if (!found) return {};
    found->record = job_.record();
    found->record.end(outcome);
    found->origin.settings.clear();
    found->origin.statement = found->task = found->progress = "";
    return {};
}

Status DurableJob::finish_with(Transaction& transaction) {
    return JobTable::change(transaction, stored_.record.number,
                            [&](std::optional<StoredJob>& found) -> Status {
                                TRY(check_runs(found));
                                return end(found, {});
                            });
}

Status DurableJob::run(CancelToken& cancel, const std::function<Status()>& work,
                       const std::function<void()>& undo) {
    cancel_ = &cancel;
    job_.set_cancel_token(cancel);
    bool threw = false;
    Status outcome = guarded(threw, [&]() -> Status {
        TRY(store(stored_.progress, false));
        return work();
    });
    const Unmetered unmetered;
    outcome = record_outcome(std::move(outcome), undo);
    job_.finish(outcome);
    return outcome;
}

/// Records the job's outcome. If that write fails, the job is later taken over as if its node had failed.
Status DurableJob::record_outcome(Status outcome, const std::function<void()>& undo) {
    const std::uint64_t number = stored_.record.number;
    if (outcome.ok()) {
        (void)table_.change(number, [&](auto& found) { return end(found, outcome); });
        return {};
    }
    if (is_stored_ && cancel_->reason() == CancelReason::kShutdown)
        return outcome.take_error().hint(
            fmt::format("Job {} will resume on another node, or when this node restarts.", number));
    bool is_ours = true;
    const Status looked = table_.change(number, [&](std::optional<StoredJob>& found) -> Status {
        is_ours = check_claim(found).ok();
        if (Status runs = check_runs(found); !runs.ok()) outcome = std::move(runs);
        if (is_ours && found && !found->record.has_ended())
            found->record.state = JobState::kCancelling;
        return {};
    });
    if (!is_ours) return outcome;
    if (is_stored_ && !looked.ok())
        return outcome.take_error().hint(fmt::format(
            "Job {} may resume automatically. Query aerolith.jobs for its state.", number));
    undo();
    (void)table_.change(number, [&](std::optional<StoredJob>& found) {
        return found && found->record.has_ended() ? Status() : end(found, outcome);
    });
    return outcome;
}

}  // namespace aerolith
