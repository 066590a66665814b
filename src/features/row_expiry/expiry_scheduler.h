#pragma once

#include <map>

#include "catalog/catalog.h"
#include "jobs/cron_schedule.h"
#include "jobs/durable_job.h"
#include "session/instance.h"
#include "session/node_hooks.h"

namespace aerolith {

/// Decides when each table's row expiry job starts. Not thread-safe: only the JobScheduler's thread uses it.
class ExpiryScheduler final : public NodeHooks {
  public:
    explicit ExpiryScheduler(Instance::Parts& node) : node_(node) {}

    /// Appends a new job for each table that is due and has no unfinished job, the most overdue first. A table's
    /// schedule counts from its last stored job or, if there is none, from when this node first saw the table. Also
    /// deletes all but the newest finished job of each table.
    Status add_due_jobs(std::span<const StoredJob> stored,
                        std::vector<std::unique_ptr<DurableJob>>& due,
                        CancelToken& cancel) override;

  private:
    struct Table {
        RelationPtr descriptor;
        CronSchedule schedule;
        std::int64_t last_start = 0;  // microseconds since 1970
    };
    struct Database {
        std::uint64_t catalog_number = 0;
        std::map<Oid, Table> tables;
    };

    Status refresh_tables();

    Instance::Parts& node_;
    std::map<Oid, Database> databases_;
    Deadline next_round_ = Deadline::after(std::chrono::seconds(0));
};

}  // namespace aerolith
