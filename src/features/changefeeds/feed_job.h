#pragma once

#include "jobs/durable_job.h"
#include "replication/feeds/feed_definition.h"

namespace aerolith {

class SessionContext;
class SessionTransaction;
class StatementContext;

/// Stores the job of a new changefeed for the JobScheduler to start, and commits the session's transaction. Fails with
/// 42710 if an unfinished feed of the database has the same name, and with 53400 if there are too many.
Status submit_changefeed(const JobRecord& record, const FeedDefinition& feed,
                         const FeedProgress& start, StatementContext& session);

/// Runs the job of a changefeed. Retries transient errors indefinitely. Any other error pauses the job, so that its
/// position is not lost.
Status resume_changefeed(DurableJob& job, SessionContext& session, SessionTransaction& transaction);

}  // namespace aerolith
