#include <map>

#include "catalog/catalog.h"
#include "ddl/organizations/node_roles.h"
#include "features/row_expiry/row_expiry.h"
#include "jobs/cron_schedule.h"
#include "jobs/durable_job.h"
#include "session/feature.h"
#include "session/instance.h"
#include "session/instance_parts.h"
#include "session/node_hooks.h"

namespace aerolith {

std::span<const FunctionSpec> expiry_calls();

namespace {

/// Decides when each table's row expiry job starts. Not thread-safe: only the JobScheduler's thread uses it.
class ExpiryScheduler final : public NodeHooks {
  public:
    explicit ExpiryScheduler(Instance::Parts& node) : node_(node) {}

    /// Appends a new job for each table that is due and has no unfinished job, the most overdue first. A table's
    /// schedule counts from its last stored job or, if there is none, from when this node first saw the table. Also
    /// deletes all but the newest finished job of each table.
    Status add_due_jobs(std::span<const StoredJob> stored,
                        std::vector<std::unique_ptr<DurableJob>>& due,
                        CancelToken& cancel) override {
        constexpr std::size_t kMaxRunning = 4, kMaxRunningPerOwner = 2;
        if (!next_round_.passed()) return {};
        next_round_ = Deadline::after(std::chrono::seconds(1));
        const std::int64_t now = system_clock().wall_micros();
        TRY(refresh_tables());

        std::map<Oid, const JobRecord*> last_finished;
        std::set<Oid> unfinished;
        std::multiset<Oid> running;  // the owners
        const auto erase = [](std::optional<StoredJob>& job) {
            job.reset();
            return Status();
        };
        for (const StoredJob& job : stored) {
            if (job.record.kind != kExpiryJob) continue;
            if (!job.record.has_ended()) {
                unfinished.insert(job.table);
                if (job.record.state != JobState::kPaused) running.insert(job.origin.role);
            } else if (const JobRecord* older =
                           std::exchange(last_finished[job.table], &job.record)) {
                // Frequent runs would push all other jobs out of the history.
                TRY(JobTable(node_.storage->transactions()).change(older->number, erase, &cancel));
            }
        }

        std::multimap<std::int64_t, std::pair<Oid, Table*>> overdue;
        for (auto& [database, known] : databases_) {
            for (auto& [oid, table] : known.tables) {
                if (const auto last = last_finished.find(oid); last != last_finished.end())
                    table.last_start = std::max(table.last_start, last->second->started);
                if (table.last_start == 0) table.last_start = now;
                const std::int64_t next = table.schedule.next_after(table.last_start).value();
                if (next <= now && !unfinished.contains(oid))
                    overdue.insert({next, {database, &table}});
            }
        }
        const CatalogPtr shared = TRY(node_.catalog(kPostgresDatabase));
        for (const auto& [time, entry] : overdue) {
            if (running.size() >= kMaxRunning) break;
            const auto [database, table] = entry;
            if (running.count(table->descriptor->owner) >= kMaxRunningPerOwner) continue;
            if (!starts_jobs_of(database, table->descriptor->owner, *shared, *node_.storage))
                continue;
            running.insert(table->descriptor->owner);
            table->last_start = now;
            due.push_back(make_expiry_job(*table->descriptor, database, true, *node_.storage));
        }
        return {};
    }

  private:
    struct Table {
        RelationPtr descriptor;
        CronSchedule schedule;
        std::int64_t last_start = 0;  // microseconds since 1970
    };
    struct Database {
        std::uint64_t last_change = 0;
        std::map<Oid, Table> tables;
    };

    Status refresh_tables() {
        const CatalogPtr shared = TRY(node_.catalog(kPostgresDatabase));
        std::erase_if(databases_, [&](const auto& known) {
            const auto found = shared->databases().find(known.first);
            return found == shared->databases().end() || !found->second->allow_connections;
        });
        for (const auto& [database, descriptor] : shared->databases()) {
            if (!descriptor->allow_connections) continue;
            Database& known = databases_[database];
            Database fresh{node_.catalogs.last_change(database), {}};
            if (known.last_change == fresh.last_change) continue;
            const CatalogPtr catalog = TRY(node_.catalog(database));
            for (const auto& [oid, table] : catalog->relations()) {
                if (!table->expiry) continue;
                const Result<ExpiryOptions> options = ExpiryOptions::of(*table);
                if (!options.ok() || options->is_paused) continue;
                const auto before = known.tables.find(oid);
                fresh.tables[oid] = {table, options->schedule,
                                     before == known.tables.end() ? 0 : before->second.last_start};
            }
            known = std::move(fresh);
        }
        return {};
    }

    Instance::Parts& node_;
    std::map<Oid, Database> databases_;
    Deadline next_round_ = Deadline::after(std::chrono::seconds(0));
};

}  // namespace

Feature row_expiry_feature() {
    return {.functions = {expiry_calls()},
            .jobs = {{kExpiryJob, with_components<resume_expiry>}},
            .node_hooks = make_node_hooks<ExpiryScheduler>};
}

}  // namespace aerolith
