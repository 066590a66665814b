#include "session/monitor/auto_analyzer.h"

#include "catalog/statistics_expressions.h"
#include "common/metered.h"
#include "ddl/bulk/table_job.h"
#include "ddl/maintenance/row_sample.h"
#include "ddl/organizations/node_roles.h"
#include "executor/parallel/restricted_eval.h"
#include "session/instance_parts.h"
#include "types/boolean/boolean.h"
#include "types/text/database_encoding.h"

namespace aerolith {
namespace {

class AnalyzerEval final : public RestrictedEval {
  public:
    AnalyzerEval(const SettingFiles& settings, CancelToken& stop)
        : settings_(settings), stop_(stop) {}
    std::int64_t clock_time() override { return 0; }
    Status check_interrupts() override { return stop_.check(); }
    Result<std::string> setting(std::string_view name, bool) override {
        return settings_.value(name);
    }

  private:
    const SettingFiles& settings_;
    CancelToken& stop_;
};

void rest_for(const std::string& delay, CancelToken& cancel) {
    constexpr double kMaxMicros = 100'000;
    // NOLINTNEXTLINE(bugprone-unchecked-string-to-number-conversion): an invalid delay means none
    const double micros = std::atof(delay.c_str()) * (delay.ends_with("us") ? 1 : 1000);
    if (!(micros > 0)) return;
    Event never;
    const std::chrono::microseconds rest(static_cast<std::int64_t>(std::min(micros, kMaxMicros)));
    (void)wait(never, Deadline::after(rest), &cancel);
}

}  // namespace

AutoAnalyzer::AutoAnalyzer(Instance::Parts& node)
    : node_(node),
      last_round_(system_clock().monotonic_nanos()),
      service_(thread_scheduler().start_service({"analyze", {}, std::chrono::milliseconds(250)},
                                                [this] { return step(); })) {}

AutoAnalyzer::~AutoAnalyzer() {
    stop_.cancel(CancelReason::kShutdown);
}

void AutoAnalyzer::report(Severity severity, const std::string& text) const {
    if (!stop_.is_cancelled()) node_.report(severity, text);
}

bool AutoAnalyzer::step() {
    const SettingFiles& settings = *node_.setting_files;
    const std::chrono::nanoseconds since(system_clock().monotonic_nanos() - last_round_);
    if (since < std::chrono::seconds(settings.integer("autovacuum_naptime"))) return false;
    last_round_ += since.count();
    Status done = erase_dropped_counts();
    if (done.ok()) done = expire_dead_rows();
    if (done.ok() && settings.value("autovacuum") == "on" && node_.leads())
        done = analyze_changed();
    if (!done.ok())
        report(Severity::kWarning, "automatic analyze failed: " + done.error().message());
    return false;
}

Status AutoAnalyzer::erase_dropped_counts() {
    // Read the counters first: a counted object that the catalog lacks is then dropped or uncommitted.
    const CountsByObject counted = node_.counts.read();
    const CatalogPtr shared = TRY(node_.catalog(kPostgresDatabase));
    for (const auto& [object, counts] : counted) {
        if (shared->databases().contains(object.database)) {
            if (object.relation == kInvalidOid) continue;
            const CatalogPtr catalog = TRY(node_.catalog(object.database));
            if (catalog->relation(object.relation) || catalog->index(object.relation).index ||
                catalog->routines().find(object.relation))
                continue;
        }
        node_.counts.discard(object);
    }
    return {};
}

Status AutoAnalyzer::expire_dead_rows() {
    TransactionManager& transactions = node_.storage->transactions();
    std::map<CountedObject, DeadRows> earlier = std::exchange(dead_rows_, {});
    for (const auto& [object, counts] : node_.counts.read()) {
        const std::int64_t rows = counts[Count::kDeadRows];
        if (rows == 0) continue;
        const CatalogPtr catalog = TRY(node_.catalog(object.database));
        const RelationPtr table = catalog->relation(object.relation);
        if (!table) continue;
        DeadRows sample = earlier[object];
        if (sample.at <= transactions.store().horizon_of(table->storage)) {
            const std::int64_t expired = std::min(sample.rows, rows);
            node_.counts.add(object, {{Count::kDeadRows, -expired}});
            sample = {transactions.visible(), rows - expired};
        }
        dead_rows_[object] = sample;
    }
    return {};
}

Status AutoAnalyzer::analyze_changed() {
    CountsByObject counted = node_.cluster_sessions.summed_counts(stop_);
    const CatalogPtr shared = TRY(node_.catalog(kPostgresDatabase));
    std::set<Oid> written;
    for (const auto& [object, counts] : counted)
        if (counts[Count::kChanged] > 0) written.insert(object.database);
    auto unchanged = std::exchange(unchanged_, {});
    for (const auto& [database, descriptor] : shared->databases()) {
        if (!written.contains(database)) {
            const std::uint64_t last_change = node_.catalogs.last_change(database);
            unchanged_[database] = last_change;
            if (unchanged[database] == last_change) continue;
        }
        const CatalogPtr catalog = TRY(node_.catalog(database));
        for (const auto& [oid, table] : catalog->relations()) {
            TRY(stop_.check());
            if (!is_due(*table, catalog->statistics_totals(oid), counted[{database, oid}]))
                continue;
            unchanged_.erase(database);
            const std::string name = fmt::format("{}.{}.{}", descriptor->name,
                                                 catalog->schema(table->schema)->name, table->name);
            const std::int64_t begin = system_clock().monotonic_nanos();
            const Status analyzed = analyze(database, table);
            const std::int64_t millis = (system_clock().monotonic_nanos() - begin) / 1'000'000;
            const std::int64_t logged = node_.setting_files->integer("log_autovacuum_min_duration");
            if (!analyzed.ok())
                report(Severity::kWarning,
                       fmt::format("automatic analyze of table \"{}\" failed: {}", name,
                                   analyzed.error().message()));
            else if (logged >= 0 && millis >= logged)
                report(Severity::kLog,
                       fmt::format("automatic analyze of table \"{}\": {} ms", name, millis));
        }
    }
    return {};
}

std::string AutoAnalyzer::parameter(const RelationDescriptor& table, std::string_view name) const {
    const std::string_view own = table.option(name);
    return own.empty() ? node_.setting_files->value(name) : std::string(own);
}

bool AutoAnalyzer::is_due(const RelationDescriptor& table, const StatisticsTotals* known,
                          const Counts& counts) {
    if (!table.has_rows() || table.partition_key || table.temporary ||
        !parse_boolean_word(table.option("autovacuum_enabled")).value_or(true))
        return false;
    const auto number = [&](std::string_view name) {
        // NOLINTNEXTLINE(bugprone-unchecked-string-to-number-conversion): validated when set
        return std::atof(parameter(table, name).c_str());
    };
    const double threshold = number("autovacuum_analyze_threshold") +
                             number("autovacuum_analyze_scale_factor") * (known ? known->rows : 0);
    if (static_cast<double>(counts[Count::kChanged]) > threshold) return true;
    // Counters are lost when a node restarts, so a table's initial load may have gone uncounted.
    constexpr std::uint64_t kBytesWorthStatistics = 64 << 10;
    return !known && counts[Count::kChanged] == 0 &&
           node_.table_sizes->bytes(table.storage) >= kBytesWorthStatistics;
}

Result<bool> AutoAnalyzer::is_unchanged(Oid database, const RelationDescriptor& table) {
    const CatalogPtr catalog = TRY(node_.catalog(database));
    const RelationPtr now = catalog->relation(table.oid);
    return catalog->databases().contains(database) && now &&
           encode_descriptor(*now) == encode_descriptor(table);
}

Status AutoAnalyzer::analyze(Oid database, const RelationPtr& table) {
    constexpr std::uint64_t kMinBytesForDurableJob = 4u << 20;
    if (!TRY(store(database, *table, nullptr))) return {};
    const CatalogPtr catalog = TRY(node_.catalog(database));
    if (has_statistics_expressions(table->oid, *catalog)) {
        if (!starts_jobs_of(database, table->owner, *catalog, *node_.storage)) return {};
        const std::lock_guard lock(due_mutex_);
        due_[{database, table->oid}] = table;
        return {};
    }
    if (node_.table_sizes->bytes(table->storage) < kMinBytesForDurableJob)
        return run_as_job(std::string(kJob), table->name,
                          [&](Job& job) { return sample(database, table, job, nullptr, stop_); });
    for (const StoredJob& other : TRY(JobTable(node_.storage->transactions()).list()))
        if (other.record.kind == kJob && !other.record.has_ended() &&
            TRY(ByteReader(other.task).get<Oid>()) == table->oid)
            return {};
    DurableJob job(*node_.storage, std::string(kJob), table->name,
                   {database, kBootstrapRole, kBootstrapRole}, table->oid);
    Status done = run(job, stop_);
    stop_.clear_statement();
    return done;
}

void AutoAnalyzer::add_due_jobs(std::span<const StoredJob> stored,
                                std::vector<std::unique_ptr<DurableJob>>& due) {
    constexpr int kMaxRunningPerOwner = 2;  // each job takes a thread and a session
    std::map<Oid, int> running;
    for (const StoredJob& job : stored)
        if (job.record.kind == kJob && !job.record.has_ended() &&
            job.record.state != JobState::kPaused)
            ++running[job.origin.role];
    const std::lock_guard lock(due_mutex_);
    for (const auto& [key, table] : std::exchange(due_, {})) {
        if (++running[table->owner] > kMaxRunningPerOwner)
            due_[key] = table;
        else
            due.push_back(std::make_unique<DurableJob>(
                *node_.storage, std::string(kJob), table->name,
                JobOrigin{key.first, table->owner, table->owner}, table->oid));
    }
}

Status AutoAnalyzer::run(DurableJob& job, CancelToken& cancel) {
    return job.run(cancel, [&]() -> Status {
        const Oid database = job.stored().origin.database;
        Oid oid = kInvalidOid;
        TRY(job.read_task(oid));
        const CatalogPtr catalog = TRY(node_.catalog(database));
        const RelationPtr table = catalog->relation(oid);
        return table ? sample(database, table, job.shown(), &job, cancel) : Status();
    });
}

Status AutoAnalyzer::sample(Oid database, const RelationPtr& table, Job& job,
                            DurableJob* durable_job, CancelToken& cancel) {
    TransactionManager& transactions = node_.storage->transactions();
    const std::unique_ptr<SessionSlot> slot = transactions.attach_session(0, &cancel);
    const std::unique_ptr<Transaction> reader = transactions.begin(*slot, {.read_only = true});
    const Snapshot snapshot = TRY(reader->begin_statement());
    // A descriptor that is the same before and after the snapshot was taken is valid for it. The snapshot protects the
    // rows.
    if (!TRY(is_unchanged(database, *table))) return {};
    set_estimated_row_total(*table, *TRY(node_.catalog(database)), *node_.storage, cancel, job);
    AnalyzerEval eval(*node_.setting_files, cancel);
    StatementUse use{cancel};
    const TableStatistics statistics = TRY(metered(use, [&]() -> Result<TableStatistics> {
        const CatalogPtr catalog = TRY(node_.catalog(database));
        set_database_encoding(catalog->encoding());
        RowSample rows(table, *catalog, eval, &job);
        if (durable_job) TRY(rows.make_resumable(*durable_job));
        rows.set_throttle(
            [&] { rest_for(parameter(*table, "autovacuum_vacuum_cost_delay"), cancel); });
        TRY(rows.read(table, snapshot, *reader));
        return rows.finish();
    }));
    if (!TRY(store(database, *table, &statistics))) return {};
    TransactionCounts counts(node_.counts, database);
    counts.analyzed(table->oid, true);
    node_.cluster_sessions.reset_counts_on_other_nodes(counts.end(true));
    return {};
}

Result<bool> AutoAnalyzer::store(Oid database, const RelationDescriptor& table,
                                 const TableStatistics* statistics) {
    TransactionManager& transactions = node_.storage->transactions();
    const std::unique_ptr<SessionSlot> slot = transactions.attach_session(0, &stop_);
    slot->set_database(database);
    const std::unique_ptr<Transaction> transaction = transactions.begin(*slot);
    if (TRY(transaction->lock_relation(table.oid, RelationLockMode::kShareUpdateExclusive,
                                       WaitPolicy::kSkipLocked)) == LockOutcome::kNotAvailable)
        return false;
    if (!statistics) return true;
    TRY(transaction->begin_statement());
    if (!TRY(is_unchanged(database, table))) return false;
    const SharedAllocations allocations;  // printing the values looks up their types
    TRY(CatalogStore(*transaction, database).put(table.oid, *statistics));
    TRY(transaction->commit());
    return true;
}

}  // namespace aerolith
