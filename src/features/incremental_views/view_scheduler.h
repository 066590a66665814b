#pragma once

#include <map>
#include <set>

#include "catalog/catalog.h"
#include "jobs/durable_job.h"
#include "session/instance.h"
#include "session/node_hooks.h"

namespace aerolith {

/// Starts a job for each incremental view, and ends the jobs of dropped views.
/// Runs on the leader. Not thread-safe: only the JobScheduler's thread uses it.
class ViewScheduler final : public NodeHooks {
  public:
    explicit ViewScheduler(Instance::Parts& node) : node_(node) {}

    /// Appends the jobs to start to `due`. After an error, the next call does the remaining work.
    Status add_due_jobs(std::span<const StoredJob> stored,
                        std::vector<std::unique_ptr<DurableJob>>& due,
                        CancelToken& cancel) override;

  private:
    struct Database {
        std::uint64_t catalog_number = 0;
        std::map<Oid, RelationPtr> views;
    };

    Status refresh_views();
    /// Ends a paused job whose view or database has been dropped. A running job ends by itself.
    Status end_if_obsolete(const StoredJob& job, CancelToken& cancel);
    /// Appends jobs for the views that are not among the `maintained` ones, as far as the limits allow.
    Status start_views(std::set<Oid> maintained, std::vector<std::unique_ptr<DurableJob>>& due);

    Instance::Parts& node_;
    std::map<Oid, Database> databases_;
    std::map<Oid, Deadline> next_start_;    // by view
    std::map<Oid, std::uint64_t> started_;  // by view: a job that may not be stored yet
};

}  // namespace aerolith
