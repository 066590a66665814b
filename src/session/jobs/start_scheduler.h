#pragma once

#include "jobs/job_scheduler.h"
#include "session/instance.h"

namespace aerolith {

/// Starts the service that resumes this node's jobs and, while `leads` returns true, starts those that are due.
/// The result must be destroyed before `instance`.
std::shared_ptr<JobScheduler> start_job_scheduler(
    Instance& instance, std::function<bool()> leads,
    std::function<void(Severity, const std::string&)> report);

}  // namespace aerolith
