#pragma once

#include <map>

#include "features/cron/cron_run.h"
#include "session/node_hooks.h"
#include "types/datetime/zone.h"

namespace aerolith {

/// Decides when the jobs of pg_cron start, in every database that has the extension. Runs at the leader. Not
/// thread-safe: only the JobScheduler's thread uses it. Times are in seconds since 1970.
class CronScheduler final : public NodeHooks {
  public:
    explicit CronScheduler(Instance& instance) : instance_(instance) {}

    /// Appends a durable job for each cron job that is due and not running, the most overdue first. Also cancels the
    /// runs of jobs that were unscheduled, and deletes the durable jobs of finished runs. Logs errors.
    Status add_due_jobs(std::span<const StoredJob> stored,
                        std::vector<std::unique_ptr<DurableJob>>& due,
                        CancelToken& cancel) override;

  private:
    using JobKey = std::pair<Oid, std::int64_t>;  // the database of cron.job, and jobid
    struct Round;

    Status run_round(std::vector<std::unique_ptr<DurableJob>>& due, CancelToken& cancel);
    Status read_jobs(Oid database, Round& round);
    std::optional<std::int64_t> due_time(const JobKey& key, std::string_view schedule,
                                         std::int64_t started_until, Round& round) const;
    Status update_running(CancelToken& cancel);
    void report(Oid database, const Status& outcome);

    Instance& instance_;
    std::int64_t now_ = 0;
    /// For each job, the time up to which this node knows that no run is pending.
    std::map<JobKey, std::int64_t> idle_until_;
    std::map<JobKey, std::uint64_t> running_;  // the numbers of the durable jobs
    std::map<Oid, std::string> last_errors_;
};

}  // namespace aerolith
