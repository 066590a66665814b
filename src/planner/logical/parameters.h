#pragma once

#include <functional>
#include <span>

#include "planner/logical/operators.h"

namespace aerolith {

inline void replace_parameters(LogicalOp& op, const std::function<void(ExprPtr&)>& replace) {
    rewrite_nodes(op, ExprKind::kParameter, replace);
}

/// Replaces parameter i by the constant values[i], if that has the parameter's type or is NULL.
void substitute_parameters(LogicalOp& op, std::span<const Value> values);

/// Calls `visit` for each operator of the plan and of its subqueries, parents first.
void for_each_operator(const LogicalOp& plan, const std::function<void(const LogicalOp&)>& visit);

}  // namespace aerolith
