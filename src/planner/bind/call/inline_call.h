#pragma once

#include "planner/logical/operators.h"

namespace aerolith {

class BindContext;

/// Inlines a SQL function whose body is a single expression: returns that expression with `arguments` substituted, or
/// null if the function cannot be inlined. `known_routines` is the size of StatementUses::routines() before the call
/// was resolved.
ExprPtr inline_call(BindContext& context, const Routine& routine, std::size_t known_routines,
                    const std::vector<ExprPtr>& arguments, int location);

/// Inlines a set-returning SQL function: returns its query as a plan that outputs the columns of `call`, so that
/// filters, sort orders and limits can be pushed down to its tables. Returns null if the function cannot be inlined.
LogicalPtr inline_set_call(BindContext& context, const SetFunctionItem& call, int location);

}  // namespace aerolith
