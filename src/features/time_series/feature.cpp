#include "session/feature.h"
#include "backup/cold_store.h"
#include "ddl/organizations/node_roles.h"
#include "features/time_series/calls.h"
#include "features/time_series/cold_tier.h"
#include "features/time_series/retention.h"
#include "session/instance_parts.h"
#include "session/run/statement_runner.h"
#include "session/state/session_transaction.h"
#include "types/datetime/epoch.h"

namespace aerolith {
namespace {

constexpr std::string_view kPolicyJob = "PARTITION POLICY", kSweepJob = "COLD SWEEP";

/// The work that the options drop_after and cold_after of a table call for.
struct DuePartitions {
    std::optional<TimeRange> dropped;
    std::vector<RelationPtr> frozen;

    /// Dates and timestamps count as UTC, so that all nodes and sessions agree.
    static Result<DuePartitions> of(const RelationDescriptor& table, const Catalog& catalog) {
        // A partition that a write has thawed is likely to be written again.
        constexpr std::int64_t kWarmSeconds = 600;
        const std::int64_t now = system_clock().wall_micros();
        DuePartitions due;
        for (const std::string_view option : {kDropAfterOption, kColdAfterOption}) {
            if (table.option(option).empty()) continue;
            const Interval age = TRY(parse_age(option, table.option(option)));
            const TimeRange range{-TimeRange::kUnbounded,
                                  TRY(time_before(now - kUnixMicrosAt2000, age,
                                                  time_key(table)->type, FormatSettings()))};
            std::vector<RelationPtr> old = partitions_within(table, range, catalog);
            if (option == kDropAfterOption && !old.empty()) due.dropped = range;
            if (option == kDropAfterOption) continue;
            for (std::size_t i = 0; i < old.size(); ++i)
                for (const Oid child : catalog.children(old[i]->oid))
                    old.push_back(catalog.relation(child));
            std::ranges::copy_if(old, std::back_inserter(due.frozen), [&](const RelationPtr& each) {
                return each->has_rows() && !each->partition_key && !is_cold(*each) &&
                       moved_at(*each) + kWarmSeconds < now / 1'000'000;
            });
        }
        return due;
    }
};

/// Each partition changes in one transaction, so a resumed job only has to look at the catalog again.
Status apply_policies(DurableJob& job, SessionContext& session, SessionTransaction& transaction,
                      StatementRunner& runner) {
    transaction.rollback();
    TRY(session.settings().set_initial("default_transaction_read_only", "off"));
    // The job gives way before a deadlock with it could abort a client.
    TRY(session.settings().set_initial("lock_timeout", "500ms"));
    const auto step = [&](const std::function<Status(const RelationDescriptor&)>& work) -> Status {
        const TablesInUse::DdlScope claims(runner.tables_in_use());
        TRY(session.restart_transaction());
        TRY(session.transaction().begin_statement());
        const RelationPtr table =
            TRY(session.lock_latest(job.stored().table, RelationLockMode::kAccessShare));
        if (table && table->owner == job.stored().origin.role) TRY(work(*table));
        TRY(job.guard(session.transaction()));
        return transaction.commit();
    };
    return job.run(session.cancel_token(), [&]() -> Status {
        DuePartitions due;
        // One partition that cannot be dropped or moved does not hold up the others.
        Status outcome = step([&](const RelationDescriptor& table) -> Status {
            due = TRY(DuePartitions::of(table, session.catalog()));
            if (due.dropped) TRY(drop_partitions(table.oid, *due.dropped, session));
            return {};
        });
        job.shown().progress(0, due.frozen.size());
        for (const RelationPtr& partition : due.frozen) {
            if (!session.cancel_token().check().ok()) break;
            Status moved = step([&](const RelationDescriptor& table) -> Status {
                const RelationPtr current = session.catalog().relation(partition->oid);
                if (current && current->parents == partition->parents &&
                    !table.option(kColdAfterOption).empty())
                    TRY(freeze_partition(partition->oid, session));
                return {};
            });
            if (outcome.ok()) outcome = std::move(moved);
            job.shown().advance();
        }
        transaction.rollback();
        TRY(session.cancel_token().check());
        return outcome;
    });
}

Status sweep_in_job(DurableJob& job, SessionContext& session, SessionTransaction& transaction) {
    transaction.rollback();
    return job.run(session.cancel_token(), [&]() -> Status {
        const std::string location = session.parts().setting_files->value(kColdLocationSetting);
        job.shown().advance(
            TRY(sweep_cold_objects(location, session.storage(), session.cancel_token()))
                .value_or(0));
        return {};
    });
}

/// Starts the jobs of the policies, and the sweeps. Not thread-safe: only the JobScheduler's thread uses it.
class PolicyScheduler final : public NodeHooks {
  public:
    explicit PolicyScheduler(Instance::Parts& node) : node_(node) {}

    Status add_due_jobs(std::span<const StoredJob> stored,
                        std::vector<std::unique_ptr<DurableJob>>& due,
                        CancelToken& cancel) override {
        constexpr std::size_t kMaxRunning = 2;
        if (!next_round_.passed()) return {};
        next_round_ = Deadline::after(std::chrono::seconds(1));
        std::erase_if(next_start_, [](const auto& each) { return each.second.passed(); });
        std::size_t running = TRY(review_jobs(stored, cancel));
        const CatalogPtr shared = TRY(node_.catalog(kPostgresDatabase));
        std::erase_if(databases_, [&](const auto& known) {
            return !shared->databases().contains(known.first);
        });
        for (const auto& [database, descriptor] : shared->databases()) {
            if (!descriptor->allow_connections) continue;
            for (const RelationPtr& table : TRY(tables_with_policies(database))) {
                if (running >= kMaxRunning || next_start_.contains(table->oid) ||
                    !starts_jobs_of(database, table->owner, *shared, *node_.storage))
                    continue;
                const Result<DuePartitions> work =
                    DuePartitions::of(*table, *TRY(node_.catalog(database)));
                if (work.ok() && !work->dropped && work->frozen.empty()) continue;
                ++running;
                start(kPolicyJob, table->name, {database, table->owner, table->owner}, table->oid,
                      due);
            }
        }
        if (next_sweep_.passed() && !next_start_.contains(kInvalidOid) &&
            !node_.setting_files->value(kColdLocationSetting).empty() &&
            starts_jobs_of(kPostgresDatabase, kBootstrapRole, *shared, *node_.storage)) {
            next_sweep_ = Deadline::after(std::chrono::minutes(10));
            start(kSweepJob, "the cold tier", {kPostgresDatabase, kBootstrapRole, kBootstrapRole},
                  kInvalidOid, due);
        }
        return {};
    }

  private:
    struct Database {
        std::uint64_t last_change = 0;
        std::vector<RelationPtr> tables;
    };
    static constexpr std::chrono::seconds kRest{10};

    void start(std::string_view kind, const std::string& target, JobOrigin origin, Oid table,
               std::vector<std::unique_ptr<DurableJob>>& due) {
        origin.statement = fmt::format("{}: {}", kind, target);
        due.push_back(std::make_unique<DurableJob>(*node_.storage, std::string(kind), target,
                                                   std::move(origin), table, table));
        next_start_.insert_or_assign(table, Deadline::after(kRest));
    }

    /// Postpones the tables that have a job, and deletes all but their newest finished one. Returns the number of running jobs.
    Result<std::size_t> review_jobs(std::span<const StoredJob> stored, CancelToken& cancel) {
        std::size_t running = 0;
        std::map<Oid, std::uint64_t> finished;
        for (const StoredJob& job : stored) {
            if (job.record.kind != kPolicyJob && job.record.kind != kSweepJob) continue;
            if (!job.record.has_ended()) {
                running += job.record.state != JobState::kPaused;
                next_start_.insert_or_assign(job.table, Deadline::after(kRest));
            } else if (const std::uint64_t older =
                           std::exchange(finished[job.table], job.record.number)) {
                TRY(JobTable(node_.storage->transactions())
                        .change(
                            older,
                            [](std::optional<StoredJob>& each) { return each.reset(), Status(); },
                            &cancel));
            }
        }
        return running;
    }

    Result<std::vector<RelationPtr>> tables_with_policies(Oid database) {
        Database& known = databases_[database];
        const std::uint64_t last_change = node_.catalogs.last_change(database);
        if (known.last_change == last_change) return known.tables;
        const CatalogPtr catalog = TRY(node_.catalog(database));
        known = {last_change, {}};
        for (const auto& [oid, table] : catalog->relations())
            if (time_key(*table) && !(table->option(kDropAfterOption).empty() &&
                                      table->option(kColdAfterOption).empty()))
                known.tables.push_back(table);
        return known.tables;
    }

    Instance::Parts& node_;
    std::map<Oid, Database> databases_;
    std::map<Oid, Deadline> next_start_;  // by table; kInvalidOid for the sweep
    Deadline next_round_ = Deadline::after(std::chrono::seconds(0)),
             next_sweep_ = Deadline::after(std::chrono::minutes(1));
};

Status check_cold_setting(std::string_view name, std::string_view value) {
    if (name != kColdLocationSetting || value.empty() || check_place(value).ok()) return {};
    return error(SqlState::kInvalidParameterValue, "invalid value for parameter \"{}\": \"{}\"",
                 name, value)
        .hint("Use file:///an/absolute/path or s3://bucket/prefix.");
}

}  // namespace

Feature time_series_feature() {
    return {.functions = {time_series_calls()},
            .set_functions = {time_series_sets()},
            .extensions = {timescaledb_extension},
            .jobs = {{kPolicyJob, with_components<apply_policies>},
                     {kSweepJob, with_components<sweep_in_job>}},
            .node_hooks = make_node_hooks<PolicyScheduler>,
            .session_hooks = make_session_hooks<ColdObjectCache>,
            .check_setting = check_cold_setting,
            .scan_cold_table = with_components<open_cold_scan>};
}

}  // namespace aerolith
