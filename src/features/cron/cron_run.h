#pragma once

#include "jobs/durable_job.h"
#include "session/instance.h"

namespace aerolith {

/// The task of the durable job for one run of a row of cron.job, which is in the database of the job's origin.
struct CronTask {
    static constexpr std::string_view kJob = "pg_cron";

    std::int64_t job_id = 0, run_id = 0;
    /// The run takes place only if it advances cron.job_state.started_until from `previous` to `due`.
    std::int64_t previous = 0, due = 0;
    std::string user, database, node_name;

    void fields(auto& archive) {
        archive(job_id, run_id, previous, due, user, database, node_name);
    }
};

/// Runs the job's command and records the outcome in cron.job_run_details. A resumed job only records that its run was
/// interrupted, because the command may have committed. Blocks the calling thread.
void run_cron_job(DurableJob& job, Instance& instance);

}  // namespace aerolith
