#include "ddl/access/authorize.h"
#include "jobs/durable_job.h"
#include "parser/ast/job.h"
#include "replication/feeds/feed_name.h"
#include "runtime/job_names.h"
#include "session/monitor/stop_privilege.h"
#include "session/statements/session_statements.h"

namespace aerolith {
namespace {

using ast::JobVerb;

JobState state_after(JobVerb verb) {
    if (verb == JobVerb::kCancel) return JobState::kCancelling;
    return verb == JobVerb::kPause ? JobState::kPaused : JobState::kRunning;
}

Error wrong_state(const JobRecord& job) {
    return error(SqlState::kObjectNotInPrerequisiteState, "job {} is in state \"{}\"", job.number,
                 name_of(job.state));
}

Status check_owner(Oid owner, CatalogView& session) {
    if (authority_of(session).owns(session.current_role(), owner)) return {};
    return Error(SqlState::kInsufficientPrivilege,
                 "must be superuser or the role that started the job");
}

/// Changes a durable job's state. This node claims a paused job, and its JobScheduler then resumes or cleans it up.
Status steer(StoredJob& job, JobVerb verb, CatalogView& session) {
    TRY(check_owner(job.origin.role, session));
    JobRecord& record = job.record;
    const JobState wanted = state_after(verb);
    if (record.state == wanted) return {};
    if (record.has_ended() || record.state == JobState::kCancelling) return wrong_state(record);
    if (std::exchange(record.state, wanted) != JobState::kPaused) return {};
    job.node = node_of(session.storage());
    ++job.claim;
    job.idle_claims = 0;
    record.error.clear();
    return {};
}

/// Changes the state of a non-durable job, which exists only in the memory of its node.
Status steer_non_durable_job(std::uint64_t number, JobVerb verb, SessionContext& session) {
    ClusterSessions& nodes = session.parts().cluster_sessions;
    for (const auto& [node, listed] : nodes.all_jobs(session.cancel_token())) {
        const auto job = std::ranges::find(listed, number, &JobRecord::number);
        if (job == listed.end()) continue;
        TRY(check_owner(kInvalidOid, session));
        if (job->has_ended()) return wrong_state(*job);
        if (node != node_of(session.storage())) TRY(check_may_stop_across_nodes(session.storage()));
        if (nodes.steer_job(number, state_after(verb), session.cancel_token())) return {};
        if (verb != JobVerb::kCancel)
            return error(SqlState::kWrongObjectType, "job {} cannot be paused", number)
                .detail(
                    "The job belongs to a running statement or to the node's background "
                    "maintenance.");
        if (nodes.cancel_job(number, session.cancel_token())) return {};
        return error(SqlState::kWrongObjectType, "job {} cannot be cancelled", number)
            .detail("The job belongs to the node's background maintenance, or it has just ended.");
    }
    return error(SqlState::kUndefinedObject, "job {} does not exist", number)
        .hint("Query aerolith.jobs to list the jobs.");
}

}  // namespace

/// Takes effect immediately, even if the session's transaction later rolls back.
Result<std::string> execute_job(const ast::Statement& syntax, SessionContext& session) {
    constexpr const char* kCommands[] = {"PAUSE JOB", "RESUME JOB", "CANCEL JOB"};
    const auto& statement = syntax.as<ast::JobStatement>();
    auto number = static_cast<std::uint64_t>(statement.number);
    const auto owns = [&](Oid role) { return check_owner(role, session).ok(); };
    if (!statement.changefeed.empty())
        number = TRY(find_changefeed(statement.changefeed, session.database(), owns,
                                     session.storage().transactions(), session.cancel_token()));
    std::optional<bool> was_running;
    const auto change = [&](std::optional<StoredJob>& job) {
        if (job && !was_running) was_running = job->record.state == JobState::kRunning;
        return job ? steer(*job, statement.verb, session) : Status();
    };
    TRY(JobTable(session.storage().transactions()).change(number, change, &session.cancel_token()));
    if (!was_running)
        TRY(steer_non_durable_job(number, statement.verb, session));
    else if (*was_running && statement.verb != JobVerb::kResume)
        session.parts().cluster_sessions.cancel_job(number, session.cancel_token());
    if (statement.is_drop) return std::string("DROP CHANGEFEED");
    return std::string(kCommands[static_cast<std::size_t>(statement.verb)]);
}

}  // namespace aerolith
