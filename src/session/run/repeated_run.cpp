#include "session/run/repeated_run.h"

#include "executor/foreign_keys/foreign_keys.h"
#include "executor/operators/expected_locks.h"
#include "executor/operators/key_range.h"
#include "planner/physical/plan.h"
#include "session/run/statement_run.h"
#include "session/run/statement_runner.h"
#include "session/state/session_context.h"

namespace aerolith {

RepeatedRun::RepeatedRun(const Prepared& prepared, const std::vector<Value>& parameters,
                         LaterRuns& runs, StatementRun& run, SessionContext& session,
                         StatementRunner& runner)
    : plan_(prepared.plan), runs_(runs) {
    // Functions and triggers could do anything between two runs.
    if (plan_->snapshot_use.is_unknown || !prepared.routines.empty() || prepared.as_of) return;
    const auto [known, is_new] = runs.plans.try_emplace(plan_);
    // A statement that runs twice in one iteration may be waiting for a commit.
    if (std::exchange(known->second.last_run, runs.current) == runs.current) return;
    if (plan_->read_only) {
        shares_snapshot_ = !plan_->snapshot_use.has_lasting_effects;
    } else if (runs.is_certain) {
        inserts_ = plan_->root->kind == PlanKind::kInsert && plan_->snapshot_use.scans == 0;
        predicts_rows_ = runs.current == 0 && !inserts_ && session.storage().cluster() &&
                         !lock_point_rows(parameters, session.transaction(), runner) &&
                         can_lock_expected_rows(*plan_);
        shares_snapshot_ = runs.holds_rows && !is_new;
    }
    // Each new snapshot discards the reads that were made ahead.
    constexpr std::size_t kSpareSnapshots = 2;
    if (runs.snapshots > runs.plans.size() + kSpareSnapshots) shares_snapshot_ = false;
    if (!shares_snapshot_ && !predicts_rows_) return;
    // No statement may read older data than an earlier one.
    const bool is_latest = !is_new && runs.snapshot == session.transaction().snapshot().timestamp;
    runs.snapshots += !is_latest;
    if (!is_latest) runs.expires.reset();
    // A loop that polls must see new commits. Locked rows cannot change.
    const bool is_reused = is_latest && (!plan_->read_only || !runs.has_expired());
    run.use_snapshot(is_reused ? runs.snapshot : std::nullopt);
}

bool RepeatedRun::lock_point_rows(std::vector<Value> parameters, Transaction& transaction,
                                  StatementRunner& runner) {
    const std::optional<PointStatement> point = as_point_statement(*plan_);
    if (!point || !point->lock || may_check_keys(*plan_->root)) return false;
    ExecContext context = runner.exec_context(transaction.snapshot());
    context.statement.variables = &parameters;
    std::vector<std::string> keys;
    for (std::size_t run = 0; run < runs_.count; ++run) {
        runs_.assign(run, parameters);
        Result<std::string> key = lookup_key(*point->scan, context);
        if (!key.ok() || key->empty()) break;
        keys.push_back(std::move(*key));
    }
    const Snapshot snapshot{transaction.fixed_snapshot().value_or(Timestamp{UINT64_MAX}), 0};
    transaction.lock_if_unchanged(snapshot, std::vector<std::string_view>(keys.begin(), keys.end()),
                                  *point->lock);
    // The request stops at an absent row. lock_expected_rows() finds out first which rows exist.
    return keys.empty() || transaction.has_locked(keys.back(), *point->lock);
}

void RepeatedRun::attach(ExecContext& context) {
    if (shares_snapshot_ || predicts_rows_) {
        runs_.snapshot = context.snapshot.timestamp;
        loop_.emplace(plan_, runs_, context);
    }
    if (predicts_rows_) runs_.holds_rows = lock_expected_rows(*plan_, runs_, context);
    if (!inserts_) return;
    context.statement.pipeline = &runs_;
    runs_.sequences.is_certain = has_fixed_calls(static_cast<const PhysicalInsert&>(*plan_->root));
    runs_.sequences.events_left = static_cast<std::int64_t>(runs_.count - runs_.current);
    sequences_.emplace(context.session.internal->trigger_batch, &runs_.sequences);
}

}  // namespace aerolith
