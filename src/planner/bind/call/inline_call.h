#pragma once

#include "planner/logical/operators.h"

namespace aerolith {

class BindContext;

/// A call of a function that is nothing but an expression, as that expression over the arguments;
/// null: it has to be called. `known_routines`: see StatementUses::note_inlined.
ExprPtr inline_call(BindContext& context, const Routine& routine, std::size_t known_routines,
                    const std::vector<ExprPtr>& arguments, int location);

/// Returns the query of a set-returning SQL function as a plan with the columns of `call`, so that
/// conditions, orders and limits reach its tables. Returns null if the function has to be called.
LogicalPtr inline_set_call(BindContext& context, const SetFunctionItem& call, int location);

}  // namespace aerolith
