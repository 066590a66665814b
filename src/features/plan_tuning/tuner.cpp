#include "features/plan_tuning/tuner.h"

#include "ddl/organizations/node_roles.h"
#include "features/support/internal_session.h"
#include "functions/text/text_functions.h"
#include "session/instance_parts.h"

namespace aerolith {
namespace {

std::string sql_literal(std::string_view text) {
    std::string quoted;
    quote_literal(text, quoted);
    return quoted;
}

/// One round in one database. REQUIRES: it runs on a fiber.
class DatabaseTuner {
  public:
    DatabaseTuner(Instance& instance, CatalogPtr catalog, Oid database)
        : instance_(instance), catalog_(std::move(catalog)), database_(database) {}

    Status revert_regressions() {
        constexpr std::string_view kRevert = R"(
            SELECT queryid, slowdown, aerolith.revert_plan(queryid, better_planid) FROM (
                WITH plans AS MATERIALIZED (SELECT * FROM aerolith.plan_history WHERE database = current_database())
                SELECT DISTINCT ON (queryid) queryid, slowdown, better_planid FROM plans
                WHERE (queryid, better_planid) IN (SELECT queryid, planid FROM plans WHERE hints IS NOT NULL)
                      AND queryid NOT IN (SELECT queryid FROM aerolith.pinned_plans)
                ORDER BY queryid, total_ms DESC) regressed)";
        for (const std::vector<Value>& row : TRY(query(kRevert)).rows)
            log(
                fmt::format("pinned the earlier plan of statement {}, because its new plan took "
                            "{:.1f} times as long",
                            row[0].as<std::int64_t>(), row[1].as<double>()));
        return {};
    }

    /// One trial runs at a time, so that its gain is its own.
    Status advance_trial() {
        for (const IndexTrial& trial : catalog_->databases().at(database_)->index_trials)
            if ((trial.state == "building" || trial.state == "testing") &&
                catalog_->relation(trial.table))
                return continue_trial(trial);
        return begin_trial();
    }

  private:
    /// An index is built if it would have saved this time, and kept if it shortens its statements by this share.
    static constexpr double kMinTrialMillis = 100, kMinTrialGain = 0.1;

    Result<QueryResult> query(std::string_view sql) {
        return query_as_superuser(instance_, *catalog_, database_, "aerolith tuner", sql, true);
    }
    void log(std::string_view message) {
        instance_.parts().report(
            Severity::kLog,
            fmt::format("database \"{}\": {}", catalog_->databases().at(database_)->name, message));
    }

    Status set_state(const IndexTrial& trial, std::string_view state) {
        TRY(query(fmt::format("SELECT aerolith.set_index_trial({}::oid, {}, {}, {})", trial.table,
                              sql_literal(trial.name), sql_literal(trial.command),
                              sql_literal(state))));
        log(fmt::format("automatic index \"{}\" is now in the state {}", trial.name, state));
        return {};
    }

    Status begin_trial() {
        constexpr std::string_view kCreate = "CREATE INDEX CONCURRENTLY ";
        const QueryResult best = TRY(query(fmt::format(R"(
            SELECT relation::oid, 'auto_' || left(md5(relation::oid || command), 12), command FROM aerolith.index_advice
            WHERE starts_with(command, '{}') AND saved_ms >= {}
                  AND (relation, command) NOT IN (SELECT relation, command FROM aerolith.index_trials WHERE since > now() - interval '30 days')
            ORDER BY saved_ms DESC LIMIT 1)",
                                                       kCreate, kMinTrialMillis)));
        if (best.rows.empty()) return {};
        const std::vector<Value>& row = best.rows[0];
        const IndexTrial trial{static_cast<Oid>(row[0].as<std::int32_t>()),
                               std::string(row[1].as<std::string_view>()),
                               std::string(row[2].as<std::string_view>())};
        TRY(set_state(trial, "building"));
        const Result<QueryResult> built = query(
            fmt::format("{}{} {}", kCreate, trial.name, trial.command.substr(kCreate.size())));
        if (built.ok()) return set_state(trial, "testing");
        // After a shutdown, the build continues as a job.
        if (built.error().state() == SqlState::kAdminShutdown) return {};
        log(fmt::format("could not build the automatic index \"{}\": {}", trial.name,
                        built.error().message()));
        return end_trial(trial, "failed");
    }

    Status continue_trial(const IndexTrial& trial) {
        const RelationPtr table = catalog_->relation(trial.table);
        const auto index = std::ranges::find(table->indexes, trial.name, &IndexDescriptor::name);
        const bool exists = index != table->indexes.end();
        if (exists && index->valid && trial.state == "building") return set_state(trial, "testing");
        const std::int64_t period =
            instance_.parts().setting_files->integer("aerolith.index_trial_period") * 1'000'000;
        if (system_clock().wall_micros() - trial.changed_at < period) return {};
        if (!exists || !index->valid)
            return end_trial(trial, trial.state == "building" ? "failed" : "dropped");
        const QueryResult helps = TRY(query(fmt::format(R"(
            WITH plans AS (SELECT *, strpos(hints, ' {0}') > 0 AS uses FROM aerolith.plan_history WHERE database = current_database()),
            statements AS (
                SELECT sum(total_ms) FILTER (WHERE uses) AS after,
                       sum(calls) FILTER (WHERE uses) * sum(total_ms) FILTER (WHERE NOT uses) / sum(calls) FILTER (WHERE NOT uses) AS before
                FROM plans GROUP BY role, queryid)
            SELECT coalesce(sum(after) <= sum(before) * {1}, false) FROM statements WHERE before IS NOT NULL)",
                                                        trial.name, 1 - kMinTrialGain)));
        return helps.rows.at(0)[0].as<bool>() ? set_state(trial, "kept")
                                              : end_trial(trial, "dropped");
    }

    /// Drops the index, unless its name has been given to one of another table.
    Status end_trial(const IndexTrial& trial, std::string_view state) {
        const QueryResult found =
            TRY(query(fmt::format("SELECT indexrelid::regclass::text FROM pg_index JOIN pg_class c "
                                  "ON c.oid = indexrelid WHERE indrelid = {} AND relname = {}",
                                  trial.table, sql_literal(trial.name))));
        if (!found.rows.empty())
            TRY(query(fmt::format("DROP INDEX CONCURRENTLY {}",
                                  found.rows[0][0].as<std::string_view>())));
        return set_state(trial, state);
    }

    Instance& instance_;
    const CatalogPtr catalog_;
    const Oid database_;
};

}  // namespace

bool Tuner::is_on(std::string_view setting) const {
    return instance_.parts().setting_files->value(setting) == "on";
}

Status Tuner::add_due_jobs(std::span<const StoredJob>, std::vector<std::unique_ptr<DurableJob>>&,
                           CancelToken&) {
    Instance::Parts& node = instance_.parts();
    const std::int64_t now = system_clock().monotonic_nanos();
    if ((!is_on("aerolith.auto_index") && !is_on("aerolith.auto_revert_plans")) ||
        now - started_at_ <
            node.setting_files->integer("aerolith.tuning_interval") * 1'000'000'000 ||
        !starts_jobs_of(kPostgresDatabase, kBootstrapRole, *TRY(node.catalog(kPostgresDatabase)),
                        *node.storage))
        return {};
    started_at_ = now;
    const std::lock_guard lock(mutex_);
    if (is_stopping_) return {};
    is_due_ = true;
    if (!service_)
        service_ = thread_scheduler().start_service({"tuner"}, [this] {
            if (is_due_.exchange(false)) run_round();
            return false;
        });
    service_->wake();
    return {};
}

void Tuner::run_round() {
    Instance::Parts& node = instance_.parts();
    const Result<CatalogPtr> shared = node.catalog(kPostgresDatabase);
    if (!shared.ok()) return;
    for (const auto& [oid, database] : (*shared)->databases()) {
        // A session in a template would make CREATE DATABASE fail.
        if (is_stopping_ || !database->allow_connections || database->is_template) continue;
        const Status tuned = run_on_worker_fiber(instance_, [&]() -> Status {
            CatalogPtr catalog = TRY(node.catalog(oid));
            if (!catalog->databases().contains(oid)) return {};
            DatabaseTuner tuner(instance_, std::move(catalog), oid);
            if (is_on("aerolith.auto_revert_plans")) TRY(tuner.revert_regressions());
            return is_on("aerolith.auto_index") ? tuner.advance_trial() : Status();
        });
        const std::string message(tuned.ok() ? "" : tuned.error().message());
        if (std::exchange(last_errors_[oid], message) != message && !tuned.ok() && !is_stopping_)
            node.report(Severity::kWarning,
                        fmt::format("could not tune database \"{}\", and will retry: {}",
                                    database->name, message));
    }
}

void Tuner::stop() {
    const std::lock_guard lock(mutex_);
    is_stopping_ = true;
    service_.reset();
}

}  // namespace aerolith
