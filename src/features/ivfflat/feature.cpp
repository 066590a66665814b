// The access method ivfflat of the extension vector. See docs/internals/vector-indexes.md, and lists.h for the format.
#include "session/feature.h"

#include "ddl/indexes/vector_index.h"
#include "ddl/organizations/node_roles.h"
#include "features/ivfflat/build.h"
#include "features/ivfflat/maintenance.h"
#include "features/ivfflat/search.h"
#include "features/ivfflat/writer.h"
#include "planner/physical/vector_paths.h"
#include "session/backend/backend.h"
#include "session/instance_parts.h"
#include "types/boolean/boolean.h"

namespace aerolith::ivf {
namespace {

constexpr std::string_view kMethod = "ivfflat";

constexpr IndexKind kListKind{.accept_column = accept_vector_column,
                              .make_writer = make_list_writer,
                              .build = build_lists,
                              .build_step = build_lists_concurrently,
                              .nearest_path = vector_path,
                              .nearest_scan = make_list_scan,
                              .serve = serve_list_search,
                              .vacuum = vacuum_lists,
                              .check = check_lists};

/// The index itself records the progress, so a resumed job starts again.
Status resume_maintenance(DurableJob& job, SessionContext& session) {
    return job.run(session.cancel_token(), [&]() -> Status {
        MaintenanceTask task;
        TRY(job.read_task(task));
        return maintain_lists(task, session, job.shown());
    });
}

/// Starts the maintenance of the indexes whose tables have changed enough, once in each autovacuum_naptime.
class MaintenanceScheduler final : public NodeHooks {
  public:
    explicit MaintenanceScheduler(Instance::Parts& node) : node_(node) {}

    Status add_due_jobs(std::span<const StoredJob> stored,
                        std::vector<std::unique_ptr<DurableJob>>& due,
                        CancelToken& cancel) override {
        constexpr std::size_t kMaxRunningPerOwner = 2;
        const std::chrono::nanoseconds since(system_clock().monotonic_nanos() - last_round_);
        if (since < std::chrono::seconds(node_.setting_files->integer("autovacuum_naptime")) ||
            node_.setting_files->value("autovacuum") != "on")
            return {};
        last_round_ += since.count();
        const CatalogPtr shared = TRY(node_.catalog(kPostgresDatabase));
        TRY(find_indexes(*shared));
        std::set<Oid> busy_tables;
        std::multiset<Oid> busy_owners;
        for (const StoredJob& job : stored) {
            if (job.record.kind != kMaintenanceJob || job.record.has_ended()) continue;
            busy_tables.insert(job.table);
            busy_owners.insert(job.origin.role);
        }
        std::optional<CountsByObject> counts;
        for (auto& [database, known] : databases_) {
            for (auto& [storage, index] : known.indexes) {
                if (busy_tables.contains(index.table) ||
                    busy_owners.count(index.owner) >= kMaxRunningPerOwner ||
                    !starts_jobs_of(database, index.owner, *shared, *node_.storage))
                    continue;
                if (!counts) counts = node_.cluster_sessions.summed_counts(cancel);
                const auto task = due_task(storage, index, (*counts)[{database, index.table}]);
                if (!task) continue;
                busy_tables.insert(index.table);
                busy_owners.insert(index.owner);
                due.push_back(std::make_unique<DurableJob>(
                    *node_.storage, std::string(kMaintenanceJob), index.name,
                    JobOrigin{database, index.owner, index.owner}, *task, index.table));
            }
        }
        return {};
    }

  private:
    /// The table's counters when the last job started.
    struct Baseline {
        std::int64_t added = 0, stale = 0;
        bool has_run = false;
    };
    struct Index {
        Oid table, oid, owner;
        std::string name;
        double rows;
        Baseline last;
    };
    struct Database {
        std::uint64_t last_change = 0;
        std::map<IndexId, Index> indexes;
    };

    /// The thresholds are PostgreSQL's defaults for vacuuming after inserts.
    std::optional<MaintenanceTask> due_task(IndexId storage, Index& index, const Counts& counts) {
        constexpr std::uint64_t kLargeIndexBytes = 1 << 20;
        const auto threshold = static_cast<std::int64_t>(1000 + 0.2 * index.rows);
        const std::int64_t added = counts[Count::kInserted] + counts[Count::kUpdated];
        const std::int64_t stale = counts[Count::kDeleted] + counts[Count::kUpdated];
        Baseline& last = index.last;
        // A node that restarts loses its counters, and the rewrite of a table is not counted.
        last = {std::min(last.added, added), std::min(last.stale, stale), last.has_run};
        const bool purges = stale - last.stale > threshold;
        if (!purges && added - last.added <= threshold &&
            (last.has_run || node_.table_sizes->bytes(storage) < kLargeIndexBytes))
            return std::nullopt;
        last = {added, purges ? stale : last.stale, true};
        return MaintenanceTask{index.table, index.oid, purges};
    }

    /// Loads only the catalogs that have changed.
    Status find_indexes(const Catalog& shared) {
        std::erase_if(databases_, [&](const auto& known) {
            const auto found = shared.databases().find(known.first);
            return found == shared.databases().end() || !found->second->allow_connections;
        });
        for (const auto& [database, descriptor] : shared.databases()) {
            if (!descriptor->allow_connections) continue;
            Database& known = databases_[database];
            Database fresh{node_.catalogs.last_change(database), {}};
            if (known.last_change == fresh.last_change) continue;
            const CatalogPtr catalog = TRY(node_.catalog(database));
            for (const auto& [oid, table] : catalog->relations()) {
                for (const IndexDescriptor& index : table->indexes) {
                    if (index.method != kMethod || !index.valid || table->partition_key ||
                        table->temporary ||
                        !parse_boolean_word(table->option("autovacuum_enabled")).value_or(true))
                        continue;
                    const StatisticsTotals* totals = catalog->statistics_totals(oid);
                    fresh.indexes[index.storage] = {oid,
                                                    index.oid,
                                                    table->owner,
                                                    index.name,
                                                    totals ? totals->rows : 0,
                                                    known.indexes[index.storage].last};
                }
            }
            known = std::move(fresh);
        }
        return {};
    }

    Instance::Parts& node_;
    std::map<Oid, Database> databases_;
    std::int64_t last_round_ = system_clock().monotonic_nanos();
};

}  // namespace
}  // namespace aerolith::ivf

namespace aerolith {

Feature ivfflat_feature() {
    return {.index_methods = {{.name = ivf::kMethod,
                               .kind = &ivf::kListKind,
                               .extension = "vector",
                               .oid = 15991,
                               .parameters = {{"lists", StorageParameter::Kind::kInteger, 1,
                                               ivf::kMaxLists, ivf::kDefaultLists, true}}}},
            .jobs = {{ivf::kMaintenanceJob, with_components<ivf::resume_maintenance>}},
            .node_hooks = make_node_hooks<ivf::MaintenanceScheduler>};
}

}  // namespace aerolith
