#pragma once

#include <functional>

#include "planner/logical/operators.h"

namespace aerolith {

/// Calls `replace` for each kParameter node of the plan and of its subqueries. The plans of
/// subqueries are copied first, because other plans may share them.
void replace_parameters(LogicalOp& op, const std::function<void(ExprPtr&)>& replace);

}  // namespace aerolith
