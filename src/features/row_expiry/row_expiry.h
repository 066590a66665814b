#pragma once

#include "ddl/tables/expiry_options.h"
#include "jobs/durable_job.h"

namespace aerolith {

class SessionContext;
class SessionTransaction;
class StatementRunner;

/// Returns a job that deletes the table's expired rows as the table's owner. Only a scheduled job (`is_scheduled`)
/// obeys ttl_pause and sleeps between batches even without a rate limit.
std::unique_ptr<DurableJob> make_expiry_job(const RelationDescriptor& table, Oid database,
                                            bool is_scheduled, NodeStorage& storage);

/// Runs a row expiry job from its last checkpoint, in transactions of `session`, and returns the number of rows
/// deleted. If some rows cannot be deleted, deletes the others and then fails with the first error.
/// REQUIRES: the session has no client, and belongs to the job's database and role.
Result<std::uint64_t> run_expiry(DurableJob& job, SessionContext& session,
                                 SessionTransaction& transaction, StatementRunner& runner);
/// Calls run_expiry() and discards the count. This is the JobKind::resume of row expiry jobs.
Status resume_expiry(DurableJob& job, SessionContext& session, SessionTransaction& transaction,
                     StatementRunner& runner);

}  // namespace aerolith
