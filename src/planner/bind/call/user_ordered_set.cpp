#include "planner/bind/call/user_ordered_set.h"

#include "planner/bind/aggregate_types.h"
#include "planner/bind/context/bind_context.h"

namespace aerolith {
namespace {

std::vector<Oid> ordered_set_types(std::span<const ExprPtr> arguments) {
    std::vector<Oid> types;
    for (const ExprPtr& argument : arguments) types.push_back(argument->type.oid);
    return types;
}

}  // namespace

const FunctionDescriptor* user_ordered_set(const AggregateFunction& function,
                                           const Catalog& catalog) {
    if (function.spec->ordered_set) return nullptr;
    const RoutinePtr routine = catalog.routines().find(function.spec->oid);
    return routine && routine->descriptor.aggregate->plain.ordered_kind ? &routine->descriptor
                                                                        : nullptr;
}

Oid ordered_set_state(const FunctionDescriptor& aggregate, std::span<const ExprPtr> arguments) {
    return resolved_polymorphic_type(aggregate.aggregate->plain.state, aggregate.input_types(),
                                     ordered_set_types(arguments));
}

Result<ExprPtr> call_final_function(BindContext& context, const AggregateMethod& method,
                                    ExprPtr state, std::vector<ExprPtr> arguments, Oid result) {
    if (method.final == kInvalidOid) return state;
    const int location = state->location;
    if (!method.final_extra) arguments.resize(method.direct_count);
    for (ExprPtr& extra : std::span(arguments).subspan(method.direct_count))
        extra = make_constant(Value::null(extra->type));
    arguments.insert(arguments.begin(), std::move(state));
    const Catalog& catalog = context.environment.catalog;
    const ScalarFunction* final = catalog.function(method.final);
    if (!final ||
        result_for_arguments(final->signature, ordered_set_types(arguments), catalog) != result)
        return Error(SqlState::kDatatypeMismatch,
                     "final function of the aggregate does not accept the argument types of this "
                     "call")
            .at(location);
    // The caller needs EXECUTE only on the aggregate.
    const auto unchecked = context.uses.without_calls();
    if (final->routine) TRY(context.uses.use_routine(*final->routine));
    ExprPtr call = make_expr(ExprKind::kFunction, {result}, std::move(arguments), location);
    call->payload = FunctionCall{final, nullptr, false, false, false};
    return call;
}

}  // namespace aerolith
