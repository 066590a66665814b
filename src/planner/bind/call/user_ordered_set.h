#pragma once

#include "planner/bind/binder.h"

// Ordered-set aggregates with their own support functions. As in PostgreSQL, the transition function receives the rows
// unsorted. A call runs as an ordinary aggregate that returns its state, inside a call of the final function, which
// thus receives the direct arguments even if there are no rows.
namespace aerolith {

/// Returns the definition of `function` if it is such an aggregate, and otherwise null.
const FunctionDescriptor* user_ordered_set(const AggregateFunction& function,
                                           const Catalog& catalog);

/// Returns the type of the state for a call with these direct and aggregated arguments.
Oid ordered_set_state(const FunctionDescriptor& aggregate, std::span<const ExprPtr> arguments);

/// Returns the call of the final function, or `state` if there is none. `arguments` are the direct and aggregated
/// arguments. Fails with 42804 if the function does not accept them or does not return the type `result`.
Result<ExprPtr> call_final_function(BindContext& context, const AggregateMethod& method,
                                    ExprPtr state, std::vector<ExprPtr> arguments, Oid result);

}  // namespace aerolith
