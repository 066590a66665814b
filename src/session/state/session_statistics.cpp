#include "session/state/session_statistics.h"

#include "common/tenant_registry.h"
#include "planner/advice/index_requests.h"
#include "planner/physical/plan_outline.h"
#include "planner/physical/plan_summary.h"
#include "storage/encoding/fields.h"

namespace aerolith {

void SessionStatistics::end_transaction(bool committed) {
    clear_cached_counts();
    const TempSpace::Written temp = temp_.take_written();
    process_.node.counts.add({process_.database},
                             {{committed ? Count::kCommits : Count::kRollbacks, 1},
                              {Count::kActiveMicros, active_nanos_ / 1000},
                              {Count::kTempFiles, temp.files},
                              {Count::kTempBytes, temp.bytes}});
    active_nanos_ %= 1000;
    NodeCounters& counters = process_.node.counters;
    NodeCounters::count(committed ? counters.commits : counters.rollbacks);
    if (committed) process_.node.table_sizes->rows_written(counts_.all_written());
    process_.node.cluster_sessions.reset_counts_on_other_nodes(counts_.end(committed));
}

void SessionStatistics::prepare_transaction(PreparedCounts::Key key) {
    process_.node.table_sizes->rows_written(counts_.all_written());
    process_.node.prepared_counts.add(std::move(key), counts_.take_changes());
}

void SessionStatistics::begin_statement(const StatementShape& shape) {
    count_usage(&TenantUsage::statements, 1);
    process_.activity->fingerprint.store(shape.fingerprint, std::memory_order_relaxed);
    if (accessed_.empty()) return;
    const std::string consistency(settings_.value("stats_fetch_consistency"));
    if (consistency != "snapshot") seen_.reset();
    if (consistency == "none") accessed_.clear();
}

void SessionStatistics::end_statement(const RawStatement& raw, std::string_view sql,
                                      StatementTable::Run run) {
    if (!settings_.hot().counts_statements || raw.shape.fingerprint == 0) return;
    if (run.plan && is_query_kind(raw.kind)) count_plan(raw, sql, run);
    if (run.is_nested && !settings_.hot().counts_nested_statements) return;
    // EXECUTE is counted as a call of the prepared statement.
    using enum ast::StatementKind;
    if (!is_query_kind(raw.kind) &&
        (raw.kind == kExecute || raw.kind == kPrepare || raw.kind == kDeallocate ||
         !settings_.boolean("pg_stat_statements.track_utility")))
        return;
    const std::string_view text =
        sql.substr(static_cast<std::size_t>(raw.begin), static_cast<std::size_t>(raw.length));
    StatementTable& table = process_.node.statements;
    if (table.add(process_.role, process_.database, raw.shape, text, run))
        table.set_plan({process_.role, process_.database, raw.shape.fingerprint}, run.nanos,
                       summarize_plan(*run.plan));
}

void SessionStatistics::count_plan(const RawStatement& raw, std::string_view sql,
                                   const StatementTable::Run& run, double weight) {
    constexpr std::size_t kMaxOutlineBytes = 8192;
    PlanTable& plans = process_.node.plans;
    if (run.plan->id == 0 || !plans.is_enabled() || !settings_.hot().counts_statements ||
        raw.shape.fingerprint == 0)
        return;
    const PlanKey key{process_.database, process_.role, raw.shape.fingerprint, run.plan->id};
    const std::int64_t now = system_clock().wall_micros();
    const auto nanos = static_cast<double>(run.nanos);
    if (!plans.add(key, {weight, weight * static_cast<double>(run.rows), weight * nanos,
                         weight * nanos * nanos, now, now}))
        return;
    describe_safely([&] {
        const std::string hints = print_hints(plan_outline(*run.plan));
        plans.describe(key, {raw.shape.normalize(sql.substr(static_cast<std::size_t>(raw.begin),
                                                            static_cast<std::size_t>(raw.length))),
                             hints.size() <= kMaxOutlineBytes ? hints : "",
                             summarize_plan(*run.plan), encode_fields(index_requests(*run.plan))});
    });
}

void SessionStatistics::end_request(std::int64_t nanos) {
    process_.activity->fingerprint.store(0, std::memory_order_relaxed);
    process_.node.counters.count_duration(nanos);
    active_nanos_ += nanos;
}

void SessionStatistics::count_error(const Diagnostic& error) {
    NodeCounters::count(process_.node.counters.errors);
    if (error.state == SqlState::kDeadlockDetected)
        process_.node.counts.add({process_.database}, {{Count::kDeadlocks, 1}});
}

void SessionStatistics::end_call(const CallStart& start) {
    const std::int64_t elapsed = system_clock().monotonic_nanos() - start.clock;
    const std::int64_t self = elapsed - (all_self_nanos_ - start.all_self_nanos);
    all_self_nanos_ += self;
    // Recursive calls have already added their part of the elapsed time.
    const std::int64_t recursive =
        counts_.calls(start.function)[Count::kTotalNanos] - start.total_nanos;
    counts_.called(start.function, elapsed - std::max<std::int64_t>(recursive, 0), self);
}

const std::optional<Counts>& SessionStatistics::entry(const CountedObject& object) {
    if (const auto cached = accessed_.find(object); cached != accessed_.end())
        return cached->second;
    if (!seen_) {
        seen_ = process_.node.cluster_sessions.summed_counts(process_.cancel_token());
        seen_at_ = system_clock().wall_micros();
    }
    std::optional<Counts>& counts = accessed_[object];
    if (const auto found = seen_->find(object); found != seen_->end()) counts = found->second;
    return counts;
}

void SessionStatistics::reset(Oid relation) {
    // Keep the counters of changes since the last ANALYZE, which a reset does not make obsolete.
    const CountSet which = ~(bit_of(Count::kGrowth) | bit_of(Count::kChanged));
    process_.node.counts.reset({process_.database, relation}, which);
    process_.node.cluster_sessions.reset_counts_on_other_nodes(
        {{process_.database, relation, which}});
    process_.node.counts.add({process_.database},
                             {{Count::kLastReset, system_clock().wall_micros()}});
    clear_cached_counts();
}

}  // namespace aerolith
