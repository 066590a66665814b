#include <map>
#include <set>

#include "catalog/catalog.h"
#include "catalog/incremental_view.h"
#include "ddl/organizations/node_roles.h"
#include "features/incremental_views/view_job.h"
#include "features/support/stream_jobs.h"
#include "jobs/durable_job.h"
#include "session/feature.h"
#include "session/instance.h"
#include "session/instance_parts.h"
#include "session/node_hooks.h"

namespace aerolith {

namespace {

/// Starts a job for each incremental view, and ends the jobs of dropped views.
/// Runs on the leader. Not thread-safe: only the JobScheduler's thread uses it.
class ViewScheduler final : public NodeHooks {
  public:
    explicit ViewScheduler(Instance::Parts& node) : node_(node) {}

    /// Appends the jobs to start to `due`. After an error, the next call does the remaining work.
    Status add_due_jobs(std::span<const StoredJob> stored,
                        std::vector<std::unique_ptr<DurableJob>>& due,
                        CancelToken& cancel) override {
        TRY(refresh_views());
        std::erase_if(started_, [](const auto& each) { return !jobs().is_running(each.second); });
        std::erase_if(next_start_, [](const auto& each) { return each.second.passed(); });
        std::set<Oid> maintained;
        for (const auto& [view, job] : started_) maintained.insert(view);
        for (const StoredJob& job : stored) {
            TRY(end_if_obsolete(job, cancel));
            if (job.record.kind == kIncrementalViewJob && !job.record.has_ended())
                maintained.insert(job.table);
        }
        // DROP DATABASE cancels the jobs, and needs a moment without them.
        for (const Oid view : maintained)
            next_start_.insert_or_assign(view, Deadline::after(std::chrono::seconds(2)));
        return start_views(std::move(maintained), due);
    }

  private:
    struct Database {
        std::uint64_t last_change = 0;
        std::map<Oid, RelationPtr> views;
    };

    Status refresh_views() {
        const CatalogPtr shared = TRY(node_.catalog(kPostgresDatabase));
        std::erase_if(databases_, [&](const auto& known) {
            return !shared->databases().contains(known.first);
        });
        for (const auto& [database, descriptor] : shared->databases()) {
            Database& known = databases_[database];
            if (!descriptor->allow_connections) continue;
            const std::uint64_t last_change = node_.catalogs.last_change(database);
            if (known.last_change == last_change) continue;
            const CatalogPtr catalog = TRY(node_.catalog(database));
            known.last_change = last_change;
            known.views.clear();
            for (const auto& [oid, relation] : catalog->relations())
                if (is_maintained_view(*relation)) known.views[oid] = relation;
        }
        return {};
    }

    /// Ends a paused job whose view or database has been dropped. A running job ends by itself.
    Status end_if_obsolete(const StoredJob& job, CancelToken& cancel) {
        if (job.record.state != JobState::kPaused || job.record.kind != kIncrementalViewJob)
            return {};
        const auto database = databases_.find(job.origin.database);
        if (database != databases_.end() && database->second.views.contains(job.table)) return {};
        return cancel_obsolete_job(job, *node_.storage, cancel);
    }

    /// Appends jobs for the views that are not among the `maintained` ones, as far as the limits allow.
    /// A role gets another job only while it has fewer than remain free, so that it cannot starve the other roles.
    Status start_views(std::set<Oid> maintained, std::vector<std::unique_ptr<DurableJob>>& due) {
        const CatalogPtr shared = TRY(node_.catalog(kPostgresDatabase));
        std::map<Oid, std::size_t> held;  // by owner
        for (const auto& [database, known] : databases_)
            for (const auto& [oid, view] : known.views) held[view->owner] += maintained.count(oid);
        for (const auto& [database, known] : databases_) {
            for (const auto& [oid, view] : known.views) {
                const RoleDescriptor* owner = shared->role(view->owner);
                const std::size_t reserved = owner && owner->superuser ? 0 : held[view->owner];
                if (next_start_.contains(oid) || maintained.size() + reserved >= kMaxStreamJobs)
                    continue;
                if (!starts_jobs_of(database, view->owner, *shared, *node_.storage)) continue;
                ++held[view->owner];
                const JobOrigin origin{
                    database, view->owner, view->owner, {}, "incremental view: " + view->name};
                due.push_back(std::make_unique<DurableJob>(*node_.storage,
                                                           std::string(kIncrementalViewJob),
                                                           view->name, origin, oid, oid));
                started_[oid] = due.back()->stored().record.number;
                maintained.insert(oid);
            }
        }
        return {};
    }

    Instance::Parts& node_;
    std::map<Oid, Database> databases_;
    std::map<Oid, Deadline> next_start_;    // by view
    std::map<Oid, std::uint64_t> started_;  // by view: a job that may not be stored yet
};

}  // namespace

Feature incremental_views_feature() {
    return {.jobs = {{kIncrementalViewJob, with_components<maintain_incremental_view>}},
            .node_hooks = make_node_hooks<ViewScheduler>};
}

}  // namespace aerolith
