#include "planner/bind/call/user_ordered_set.h"

#include "planner/bind/aggregate_types.h"
#include "planner/bind/context/bind_context.h"
#include "planner/logical/make.h"

namespace aerolith {

const FunctionDescriptor* user_ordered_set(const AggregateFunction& function,
                                           const Catalog& catalog) {
    if (function.spec->ordered_set) return nullptr;
    const RoutinePtr routine = catalog.routines().find(function.spec->oid);
    return routine && routine->descriptor.aggregate->plain.ordered_kind ? &routine->descriptor
                                                                        : nullptr;
}

Oid ordered_set_state(const FunctionDescriptor& aggregate, std::span<const ExprPtr> arguments) {
    return resolved_polymorphic_type(aggregate.aggregate->plain.state, aggregate.input_types(),
                                     type_oids_of(arguments));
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
        result_for_arguments(final->signature, type_oids_of(arguments), catalog) != result)
        return Error(SqlState::kDatatypeMismatch,
                     "final function of the aggregate does not accept the argument types of this "
                     "call")
            .at(location);
    // The caller needs EXECUTE only on the aggregate.
    const auto unchecked = context.uses.without_calls();
    if (final->routine) TRY(context.uses.use_routine(*final->routine));
    return make_function_call({final}, {result}, std::move(arguments), location);
}

}  // namespace aerolith
