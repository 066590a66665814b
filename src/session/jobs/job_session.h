#pragma once

#include "catalog/descriptors.h"
#include "jobs/lasting_job.h"
#include "session/instance.h"

namespace aerolith {

class Backend;

/// Goes on with a job of any kind (list.cpp). REQUIRES: the session is like its origin, and in a transaction.
Status resume_job(LastingJob& job, Backend& session);

/// The same in a session of its own, which has no client: what it has to say goes to the log. Blocks its thread.
void run_in_session(LastingJob& job, Instance::Parts& node);

/// Runs `work` for the job with this number in a new session that has no client, while the caller
/// waits. Cancelling the caller cancels the work. The session begins without a transaction, and one
/// that `work` leaves open is rolled back. `database` need not be committed yet.
/// REQUIRES: the caller holds no lock that the work needs; deadlock detection cannot see the wait.
Status run_in_side_session(const DatabaseDescriptor& database, const RoleDescriptor& role,
                           std::uint64_t job, Backend& caller,
                           const std::function<Status(Backend&)>& work);

}  // namespace aerolith
