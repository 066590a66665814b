#include "executor/operators/later_runs.h"

#include "executor/expression/evaluator.h"
#include "executor/operators/modify.h"
#include "executor/rows/key_columns.h"
#include "planner/physical/plan.h"
#include "runtime/clock.h"

namespace aerolith {

bool LaterRuns::has_expired() {
    constexpr std::int64_t kMaxAgeNanos = 200'000'000;
    const std::int64_t now = system_clock().monotonic_nanos();
    if (!expires) expires = now + kMaxAgeNanos;
    if (now < *expires) return false;
    expires.reset();
    return true;
}

static ExecContext& sharing_batcher(LaterRuns& runs, ExecContext& context) {
    context.worker.shared_batcher = &runs.batcher;
    return context;
}

static const std::vector<Value>& parameters_of(const ExecContext& context) {
    return context.statement.variables ? *context.statement.variables
                                       : context.statement.parameters;
}

/// Returns the part of the plan that only reads.
static const PhysicalNode& reading_part(const PhysicalPlan& plan) {
    const PhysicalNode& root = *plan.root;
    return root.kind == PlanKind::kUpdate || root.kind == PlanKind::kDelete ? root.child() : root;
}

LaterRunsLoop::LaterRunsLoop(const PhysicalPlanPtr& plan, LaterRuns& runs, ExecContext& context)
    : DryRunLoop(reading_part(*plan), runs.plans[plan].progress, runs.count, false,
                 sharing_batcher(runs, context)),
      runs_(runs) {
    next_ = runs.current + 1;
    varies_parameters_ = true;
    correlation_count_ = plan->correlation_count;
}

void LaterRunsLoop::assign(std::size_t run, ExecContext& dry) {
    if (parameters_.empty()) parameters_ = parameters_of(context_);
    runs_.assign(run, parameters_);
    dry.statement.variables = &parameters_;
    std::ranges::fill(dry.worker.correlations, Value());  // each run has its own init plans
}

Chunk expected_rows(const PhysicalInsert& insert, const LaterRuns& runs, ExecContext& context) {
    std::vector<Value> parameters = parameters_of(context);
    Chunk rows;
    for (const ExprPtr& value : insert.values) rows.columns.emplace_back(value->type, runs.count);
    ReadBatcher unused;
    // The statement raises the errors of the rows that it really reaches.
    (void)with_dry_run_context(context, unused, [&](ExecContext& dry) -> Status {
        dry.statement.variables = &parameters;
        dry.worker.skips_volatile = true;
        for (std::size_t run = runs.current; run < runs.count; ++run, ++rows.size) {
            runs.assign(run, parameters);
            std::ranges::fill(dry.worker.correlations, Value());
            CollectTarget source;
            TRY(make_operator_tree(insert.child(), dry)->run(source));
            if (source.chunks.size() != 1 || source.chunks[0].size != 1) return {};
            for (std::size_t i = 0; i < insert.values.size(); ++i)
                rows.columns[i].set_value(
                    rows.size,
                    TRY(make_evaluator(*insert.values[i], dry)->evaluate(source.chunks[0]))
                        .value(0));
        }
        return {};
    });
    return rows;
}

/// Returns whether a change of the column at this position of the row needs a check of a unique or foreign key.
static bool is_checked(const PhysicalUpdate& update, std::size_t position) {
    const auto is_read = [&](std::int16_t number) {
        return number == 0 || number == update.row[position];
    };
    return std::ranges::any_of(update.references,
                               [&](const ForeignKeyUse& use) {
                                   return std::ranges::any_of(use.constraint().columns, is_read);
                               }) ||
           std::ranges::any_of(update.table->indexes, [&](const IndexDescriptor& index) {
               return index.unique &&
                      (index.predicate ||
                       std::ranges::any_of(index.columns, is_read, &IndexColumn::number));
           });
}

bool may_check_keys(const PhysicalNode& root) {
    if (root.kind == PlanKind::kDelete)
        return !static_cast<const PhysicalModify&>(root).referenced_by.empty();
    if (root.kind != PlanKind::kUpdate) return false;
    const auto& update = static_cast<const PhysicalUpdate&>(root);
    const auto checks = [&](const auto& each) { return is_checked(update, each.first); };
    return std::ranges::any_of(update.assignments, checks) ||
           std::ranges::any_of(update.generated, checks);
}

bool can_lock_expected_rows(const PhysicalPlan& plan) {
    const PhysicalNode& root = *plan.root;
    if (&reading_part(plan) == &root || plan.snapshot_use.scans != 1 ||
        plan.snapshot_use.has_lasting_effects || static_cast<const PhysicalModify&>(root).route ||
        !reads_few_rows(root.child()))
        return false;
    if (root.kind == PlanKind::kDelete) return !may_check_keys(root);
    const auto& update = static_cast<const PhysicalUpdate&>(root);
    return std::ranges::none_of(update.generated,
                                [&](const auto& each) { return is_checked(update, each.first); });
}

/// Returns whether the update gives a checked column of one of these rows another value.
static Result<bool> changes_key(const PhysicalUpdate& update, const Chunk& rows, ExecContext& dry) {
    const Chunk old_rows = old_rows_of(rows, update.mark, update.row);
    for (const auto& [position, value] : update.assignments) {
        if (!is_checked(update, position)) continue;
        const Vector assigned = TRY(make_evaluator(*value, dry)->evaluate(rows));
        for (std::size_t row = 0; row < rows.size; ++row)
            if (!same_image(assigned.value(row), old_rows.columns[position].value(row)))
                return true;
    }
    return false;
}

bool lock_expected_rows(const PhysicalPlan& plan, LaterRuns& runs, ExecContext& context) {
    constexpr std::size_t kMaxRows = 2048;
    const PhysicalNode& root = *plan.root;
    const auto* update =
        root.kind == PlanKind::kUpdate ? static_cast<const PhysicalUpdate*>(&root) : nullptr;
    const PhysicalRowMark& mark =
        update ? update->mark : static_cast<const PhysicalDelete&>(root).mark;
    std::vector<std::string> keys;
    std::vector<Value> parameters = parameters_of(context);
    for (std::size_t run = runs.current; run < runs.count; ++run) {
        runs.assign(run, parameters);
        // The statement raises the errors of the rows that it really reaches.
        const Status found = with_dry_run_context(context, runs.batcher, [&](ExecContext& dry) {
            dry.statement.variables = &parameters;
            dry.worker.correlations.assign(
                std::max<std::size_t>(plan.correlation_count, dry.worker.correlations.size()),
                Value());
            CallbackSink sink([&](const Chunk& rows) -> Status {
                if (keys.size() + rows.size > kMaxRows ||
                    (update && TRY(changes_key(*update, rows, dry))))
                    return not_in_dry_run();
                for (std::size_t row = 0; row < rows.size; ++row)
                    keys.emplace_back(
                        rows.columns[mark.row_key_slot].at(row).as<std::string_view>());
                return {};
            });
            return make_operator_tree(root.child(), dry)->run(sink);
        });
        if (!found.ok()) return false;
    }
    const RowLockMode mode = update ? RowLockMode::kNoKeyUpdate : RowLockMode::kUpdate;
    Transaction& transaction = context.transaction;
    transaction.lock_if_unchanged(context.snapshot,
                                  std::vector<std::string_view>(keys.begin(), keys.end()), mode);
    return std::ranges::all_of(keys, [&](const std::string& key) {
        return transaction.has_locked(key, mode) ||
               transaction.has_written_in(KeySpan::of_key(key));
    });
}

}  // namespace aerolith
