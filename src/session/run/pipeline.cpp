#include "session/run/pipeline.h"

#include "common/scoped_value.h"
#include "executor/operators/key_range.h"
#include "planner/physical/plan.h"
#include "session/run/statement_run.h"
#include "session/run/statement_runner.h"

namespace aerolith {

/// Returns whether the plan checks a constraint, and so can wait for another transaction after it has locked its row.
static bool checks_keys(const PhysicalNode& root) {
    if (root.kind == PlanKind::kDelete)
        return !static_cast<const PhysicalModify&>(root).referenced_by.empty();
    if (root.kind != PlanKind::kUpdate) return false;
    const auto& update = static_cast<const PhysicalUpdate&>(root);
    const auto is_assigned = [&](std::int16_t number) {
        const auto is_column = [&](const auto& each) { return update.row[each.first] == number; };
        return number == 0 || std::ranges::any_of(update.assignments, is_column) ||
               std::ranges::any_of(update.generated, is_column);
    };
    return std::ranges::any_of(update.references,
                               [&](const ForeignKeyUse& use) {
                                   return std::ranges::any_of(use.constraint().columns,
                                                              is_assigned);
                               }) ||
           std::ranges::any_of(update.table->indexes, [&](const IndexDescriptor& index) {
               return index.unique &&
                      std::ranges::any_of(index.columns, is_assigned, &IndexColumn::number);
           });
}

Pipeline::Pipeline(const Prepared& statement, std::vector<std::vector<Value>> parameters)
    : text_(statement.text),
      parameters_(std::move(parameters)),
      runs_{[this](std::size_t run, std::vector<Value>& values) { values = parameters_[run]; }, 0,
            parameters_.size()} {
    sequences_.is_certain = true;
}

bool Pipeline::expects(const Portal& portal) const {
    return portal.statement->text == text_ &&
           std::ranges::equal(portal.parameters, parameters_[runs_.current], {}, &Value::type,
                              &Value::type);
}

void Pipeline::lock_point_rows(const Prepared& prepared, Transaction& transaction,
                               StatementRunner& runner) {
    const std::optional<PointStatement> point = as_point_statement(*prepared.plan);
    if (!point || !point->lock || checks_keys(*prepared.plan->root)) return;
    ExecContext context = runner.exec_context(transaction.snapshot());
    std::vector<std::string> keys;
    for (const std::vector<Value>& parameters : parameters_) {
        context.statement.variables = &parameters;
        Result<std::string> key = lookup_key(*point->scan, context);
        if (!key.ok() || key->empty()) break;
        keys.push_back(std::move(*key));
    }
    const Snapshot snapshot{transaction.fixed_snapshot().value_or(Timestamp{UINT64_MAX}), 0};
    transaction.lock_if_unchanged(snapshot, std::vector<std::string_view>(keys.begin(), keys.end()),
                                  *point->lock);
}

Status Pipeline::run(const Prepared& prepared, const std::vector<Value>& parameters,
                     StatementRun& run, Transaction& transaction, StatementRunner& runner,
                     const std::function<Status(ExecContext&)>& execute) {
    const PhysicalPlanPtr plan = prepared.plan;
    // Functions and triggers could do anything between two executions.
    const bool is_plain =
        !plan->snapshot_use.is_unknown && prepared.routines.empty() && !prepared.as_of;
    // All executions had arrived before the first took its snapshot, and none of them waits or writes.
    const bool shares_snapshot =
        is_plain && plan->read_only && !plan->snapshot_use.has_lasting_effects;
    const bool is_first = runs_.current == 0;
    if (shares_snapshot) run.use_snapshot(snapshot_);
    if (is_plain && is_first) lock_point_rows(prepared, transaction, runner);
    ExecContext& context = *TRY(run.open(parameters));
    std::optional<LaterRunsLoop> loop;
    if (shares_snapshot) {
        snapshot_ = context.snapshot.timestamp;
        loop.emplace(plan, runs_, context);
    }
    const bool inserts =
        is_plain && plan->root->kind == PlanKind::kInsert && plan->snapshot_use.scans == 0;
    if (inserts) context.statement.pipeline = &runs_;
    sequences_.events_left = static_cast<std::int64_t>(runs_.count - runs_.current);
    const ScopedValue batch(context.session.internal->trigger_batch,
                            inserts ? &sequences_ : nullptr);
    return execute(context);
}

}  // namespace aerolith
