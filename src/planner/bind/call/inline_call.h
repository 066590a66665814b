#pragma once

#include "planner/logical/expr.h"

namespace aerolith {

class BindContext;

/// A call of a function that is nothing but an expression, as that expression over the arguments;
/// null: it has to be called. `known_routines`: see StatementUses::note_inlined.
ExprPtr inline_call(BindContext& context, const Routine& routine, std::size_t known_routines,
                    const std::vector<ExprPtr>& arguments, int location);

}  // namespace aerolith
