#pragma once

#include "catalog/descriptors.h"
#include "jobs/durable_job.h"
#include "session/instance.h"

namespace aerolith {

class Backend;
class SessionContext;
struct JobKind;

/// Opens a session without a client for the job with the number `job`. Privileges and connection limits are not checked:
/// the statement that began the job did that.
Result<std::unique_ptr<Backend>> connect_job(const DatabaseDescriptor& database,
                                             const RoleDescriptor& role, std::uint64_t job,
                                             Instance::Parts& node);

/// Returns a kind of list.cpp or of a feature, or nullptr.
const JobKind* find_job_kind(std::string_view name);

/// Resumes `job` in a new session that has no client, and logs the outcome. Blocks the calling thread until the job
/// stops.
void run_in_session(DurableJob& job, Instance::Parts& node);

/// Runs `work` in a new session that has no client, on behalf of the job with the number `job`, while `caller` waits.
/// The work is charged to the caller's tenant, and cancelled with the caller. The session begins without a transaction,
/// and one that `work` leaves open is rolled back. `database` need not be committed yet.
/// REQUIRES: the caller holds no lock that the work needs; deadlock detection cannot see the wait.
Status run_in_side_session(const DatabaseDescriptor& database, const RoleDescriptor& role,
                           std::uint64_t job, SessionContext& caller,
                           const std::function<Status(Backend&)>& work);

}  // namespace aerolith
