#include "executor/operators/later_runs.h"

#include "executor/expression/evaluator.h"
#include "planner/physical/plan.h"

namespace aerolith {

static ExecContext& sharing_batcher(LaterRuns& runs, ExecContext& context) {
    context.worker.shared_batcher = &runs.batcher;
    return context;
}

static const std::vector<Value>& parameters_of(const ExecContext& context) {
    return context.statement.variables ? *context.statement.variables
                                       : context.statement.parameters;
}

LaterRunsLoop::LaterRunsLoop(const PhysicalPlanPtr& plan, LaterRuns& runs, ExecContext& context)
    : DryRunLoop(*plan->root, runs.progress[plan], runs.count, false,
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

}  // namespace aerolith
