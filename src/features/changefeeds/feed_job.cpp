#include "features/changefeeds/feed_job.h"

#include "common/fair_share.h"
#include "common/statement_boundary.h"
#include "common/unmetered.h"
#include "ddl/access/authorize.h"
#include "features/changefeeds/feed_access.h"
#include "features/changefeeds/feed_run.h"
#include "features/support/stream_jobs.h"
#include "session/state/session_transaction.h"
#include "session/state/stream_access.h"
#include "storage/encoding/stored_fields.h"

namespace aerolith {
namespace {

Status deliver_feed_with_retries(const FeedDefinition& feed, FeedProgress& progress,
                                 DurableJob& job, SessionContext& session,
                                 SessionTransaction& transaction) {
    constexpr std::chrono::milliseconds kMinBackoff{100}, kMaxBackoff{10'000};
    const FeedRunId run{job.stored().record.number, job.stored().claim};
    const SinkAddress address = TRY(SinkAddress::parse(feed.sink.value_or("")));
    TRY(check_sink_files(address, session));
    const auto sink = TRY(open_feed_sink(address, run, session.cancel_token()));
    const auto attempt = [&]() -> Status {
        const auto slot = TRY(change_stream(session).acquire_slot(
            job_slot(run.job, session.database()).name, slot_user(session)));
        return FeedRun(feed, progress, *slot, *sink, &job, session).run();
    };
    for (auto backoff = kMinBackoff;;) {
        const Timestamp before = progress.position;
        Status done = attempt();
        transaction.rollback();
        if (done.ok() || !is_transient_stream_error(done.error())) return done;
        TRY(session.cancel_token().check());
        backoff = progress.position > before ? kMinBackoff : std::min(2 * backoff, kMaxBackoff);
        progress.error = done.error().message();
        Status saved = save_stream_progress(job, session, encode_stored_fields(progress));
        if (!saved.ok() && !is_transient_stream_error(saved.error())) return saved;
        TRY(rest_job(backoff, session));
    }
}

}  // namespace

Status submit_changefeed(const JobRecord& record, const FeedDefinition& feed,
                         const FeedProgress& start, StatementContext& session) {
    // No job has the number 0. Its lock serializes the checks below.
    TRY(JobTable::hold(session.transaction(), 0, RowLockMode::kUpdate));
    TRY(session.transaction().begin_statement());
    std::size_t feeds = 0, own = 0;
    for (const StoredJob& other : TRY(JobTable(session.storage().transactions()).list())) {
        if (other.record.kind != kChangefeedJob || other.record.has_ended() ||
            other.record.state == JobState::kCancelling)
            continue;
        own += other.origin.role == session.current_role();
        if (++feeds == kMaxStreamJobs)
            return error(SqlState::kConfigurationLimitExceeded,
                         "a cluster cannot have more than {} changefeed jobs", kMaxStreamJobs);
        if (!feed.name.empty() && other.record.target == feed.name &&
            other.origin.database == session.database())
            return error(SqlState::kDuplicateObject, "changefeed \"{}\" already exists", feed.name);
    }
    if (!is_below_fair_share(own, feeds, kMaxStreamJobs) &&
        !authority_of(session).is_superuser(session.current_role()))
        return Error(SqlState::kConfigurationLimitExceeded,
                     "this role has too many changefeed jobs")
            .detail("A role can use three quarters of the jobs that other roles leave.")
            .hint("Cancel a job that aerolith.changefeeds shows.");
    StoredJob job;
    job.record = record;
    // The statement's text is not kept, because it contains the secrets of the sink.
    job.origin = {session.database(),
                  session.current_role(),
                  session.current_role(),
                  {},
                  "changefeed: " + record.target};
    job.node = node_of(session.storage());
    job.task = encode_stored_fields(feed);
    job.progress = encode_stored_fields(start);
    TRY(JobTable::change(session.transaction(), record.number, [&](std::optional<StoredJob>& row) {
        row = job;
        return Status();
    }));
    return session.next_transaction();
}

Status resume_changefeed(DurableJob& job, SessionContext& session,
                         SessionTransaction& transaction) {
    FeedDefinition feed;
    FeedProgress progress;
    TRY(job.read_task(feed));
    TRY(job.read_progress(progress));
    transaction.rollback();
    const auto work = [&]() -> Status {
        bool threw = false;
        Status done = guarded(threw, [&] {
            return deliver_feed_with_retries(feed, progress, job, session, transaction);
        });
        transaction.rollback();
        if (done.ok() || session.cancel_token().reason() == CancelReason::kShutdown) return done;
        const Unmetered unmetered;
        (void)update_running_job(job, session, nullptr, [&](StoredJob& stored) {
            stored.record.state = JobState::kPaused;
            stored.record.error = progress.error = done.error().message();
            stored.progress = encode_stored_fields(progress);
        });
        return done;
    };
    // The resolved timestamps of an ended feed remain usable as cursors; see StreamJobScheduler.
    const auto release_changes = [&] {
        if (feed.resolved_millis == 0) drop_job_slot(job.stored().record.number, session);
    };
    TRY(job.run(session.cancel_token(), work, release_changes));
    release_changes();
    return {};
}

}  // namespace aerolith
