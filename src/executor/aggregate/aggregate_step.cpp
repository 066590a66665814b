#include "executor/aggregate/aggregate_step.h"

#include "executor/keys/key_columns.h"

namespace aerolith {

AggregateSteps::AggregateSteps(const std::vector<ExprPtr>& aggregates, ExecContext& context) {
    for (const ExprPtr& expr : aggregates) {
        AggregateStep step;
        step.call = &expr->get<AggregateCall>();
        step.own = UserAggregate::of(*step.call->function, *expr, context);
        step.spec = step.own ? &UserAggregate::kSpec : step.call->function->spec;
        step.result = expr->type;
        step.arguments = make_evaluators(expr->children, context);
        if (step.call->filter) step.filter = make_evaluator(*step.call->filter, context);
        for (const ExprPtr& argument : expr->children)
            step.argument_types.push_back(argument->type);
        step.order = make_evaluators(step.call->order, context);
        const std::vector<KeyEncoder::Column> arguments = key_columns(expr->children);
        std::vector<KeyEncoder::Column> order = key_columns(step.call->order);
        step.argument_encoder = KeyEncoder(arguments);
        if (step.call->distinct && !step.call->is_distinct_by_order)
            order.insert(order.end(), arguments.begin(), arguments.end());
        step.order_encoder = KeyEncoder(order);
        step.state_offset = state_bytes_;
        state_bytes_ += (std::size_t{step.spec->state_size} + 15) / 16 * 16;
        steps_.push_back(std::move(step));
    }
}

std::byte* AggregateSteps::new_states(Arena& arena) const {
    auto* base = static_cast<std::byte*>(arena.allocate(std::max<std::size_t>(state_bytes_, 16)));
    for (const AggregateStep& step : steps_) {
        if (step.own)
            step.own->initialise(base + step.state_offset);
        else
            step.spec->initialise(base + step.state_offset);
    }
    return base;
}

}  // namespace aerolith
