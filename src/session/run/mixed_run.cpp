#include "session/run/mixed_run.h"

#include "ddl/inner_query.h"
#include "executor/foreign_keys/foreign_keys.h"
#include "executor/operators/expected_locks.h"
#include "executor/operators/key_range.h"
#include "executor/rows/available_tables.h"
#include "planner/physical/plan.h"
#include "session/run/statement_run.h"
#include "session/run/statement_runner.h"
#include "session/state/session_context.h"

namespace aerolith {

static const PhysicalInsert* insert_of(const PhysicalPlan& plan) {
    return plan.root->kind == PlanKind::kInsert && plan.snapshot_use.scans == 0
               ? static_cast<const PhysicalInsert*>(plan.root.get())
               : nullptr;
}

static bool has_queries(const Pipeline& pipeline) {
    return std::ranges::any_of(pipeline.executions(),
                               [](const auto& each) { return each.plan->read_only; });
}

/// Dry-runs the later queries of the pipeline.
class MixedRun::Loop final : DryRunLoop {
  public:
    Loop(Pipeline& pipeline, ExecContext& context)
        : DryRunLoop(*pipeline.executions().front().plan->root,
                     pipeline.runs().plans[nullptr].progress, pipeline.runs().count, false,
                     context),
          executions_(pipeline.executions()) {
        next_ = pipeline.runs().current + 1;
        varies_parameters_ = true;
    }
    ~Loop() { context_.worker.shared_batcher = nullptr; }

  private:
    void assign(std::size_t run, ExecContext& dry) override {
        dry.statement.variables = &executions_[run].parameters;
        dry.worker.correlations.assign(executions_[run].plan->correlation_count, Value());
    }
    const PhysicalNode* plan_of(std::size_t run) const override {
        const PhysicalPlan& plan = *executions_[run].plan;
        return plan.read_only && reads_few_rows(*plan.root) ? plan.root.get() : nullptr;
    }

    const std::span<const Pipeline::Execution> executions_;
};

bool MixedRun::admits(const Prepared& statement) {
    const PhysicalPlan* plan = statement.plan.get();
    if (!plan || statement.denial || plan->constant_error || plan->snapshot_use.is_unknown ||
        !statement.routines.empty() || statement.as_of || statement.prunes_by_values)
        return false;
    if (const PhysicalInsert* insert = insert_of(*plan)) return has_predictable_locks(*insert);
    if (plan->snapshot_use.has_lasting_effects) return false;
    const std::optional<PointStatement> point = as_point_statement(*plan);
    return plan->read_only || (point && point->lock && !may_check_keys(*plan->root));
}

/// Returns whether the transaction has all locks. Otherwise it may have some of them.
static Result<bool> take_locks(std::span<const Pipeline::Execution> executions,
                               SessionContext& session, StatementRunner& runner) {
    Transaction& transaction = session.transaction();
    std::vector<Transaction::RelationToLock> tables;
    std::set<std::pair<Oid, TableAccess>> seen;
    for (const Pipeline::Execution& each : executions) {
        // The statement reports the error, and must not lock anything.
        if (transaction.read_only() && !each.plan->read_only) return false;
        for (const TableUse& use : each.statement->tables)
            if (seen.emplace(use.table->oid, use.access).second)
                tables.push_back({use.table->oid, lock_mode(use.access)});
    }
    if (!TRY(lock_available_tables(tables, transaction))) return false;
    TRY(session.catalog_state().load());
    std::vector<ExpectedLock> locks;
    for (const auto& [statement, parameters, plan] : executions) {
        TRY(session.cancel_token().check());
        if (runner.planner().is_stale(*statement) || statement->plan != plan) return false;
        if (plan->read_only) continue;
        ExecContext context = runner.exec_context(transaction.snapshot());
        context.statement.variables = &parameters;
        context.worker.correlations.resize(plan->correlation_count);
        if (const PhysicalInsert* insert = insert_of(*plan)) {
            if (!TRY(add_expected_locks(*insert, context, locks))) return false;
            continue;
        }
        const PointStatement point = *as_point_statement(*plan);
        Result<std::string> key = lookup_key(*point.scan, context);
        if (!key.ok() || key->empty()) return false;
        locks.push_back({std::move(*key), *point.lock, ExpectedLock::Row::kPresent});
    }
    return take_expected_locks(locks, transaction);
}

Status MixedRun::lock_ahead(Pipeline& pipeline, SessionContext& session, StatementRunner& runner) {
    Transaction& transaction = session.transaction();
    // A deferrable transaction and a read from the local replica must not lock their tables first.
    if (pipeline.runs().current > 0 || transaction.options().deferrable ||
        session.settings().hot().reads_from_follower)
        return {};
    const SavepointId before = transaction.savepoint();
    Result<bool> has_all = take_locks(pipeline.executions(), session, runner);
    pipeline.runs().holds_rows = has_all.ok() && *has_all;
    if (!pipeline.runs().holds_rows) transaction.rollback_to(before);
    transaction.release(before);
    TRY(std::move(has_all));
    return {};
}

MixedRun::MixedRun(const Prepared& prepared, Pipeline& pipeline, StatementRun& run,
                   const Transaction& transaction)
    : pipeline_(pipeline) {
    LaterRuns& runs = pipeline.runs();
    runs.holds_rows = runs.holds_rows && admits(prepared);  // it may have a new plan
    // An execution with a row limit takes a snapshot of its own, and no later one may read older data.
    if (runs.snapshot != transaction.snapshot().timestamp || runs.has_expired())
        runs.snapshot.reset();
    // Without queries, the locks supply all rows.
    if (runs.holds_rows && has_queries(pipeline)) run.use_snapshot(runs.snapshot);
}

MixedRun::~MixedRun() = default;

void MixedRun::attach(ExecContext& context) {
    LaterRuns& runs = pipeline_.runs();
    if (!runs.holds_rows) return;
    runs.snapshot = context.snapshot.timestamp;
    const std::span<const Pipeline::Execution> rest = pipeline_.executions().subspan(runs.current);
    if (const PhysicalInsert* insert = insert_of(*rest.front().plan)) {
        runs.sequences.events_left = std::ranges::count_if(rest, [&](const auto& each) {
            const PhysicalInsert* other = insert_of(*each.plan);
            return other && other->table->oid == insert->table->oid &&
                   other->given == insert->given;
        });
        sequences_.emplace(context.session.internal->trigger_batch, &runs.sequences);
    } else if (rest.front().plan->read_only) {
        context.worker.shared_batcher = &runs.batcher;
        loop_ = std::make_unique<Loop>(pipeline_, context);
    }
}

}  // namespace aerolith
