#pragma once

#include <functional>

#include "planner/logical/operators.h"

namespace aerolith {

using NewColumn = std::function<OutputColumn(Type)>;

/// Adds a call of the built-in window function `function` to `window`, and returns its column.
OutputColumn add_window_call(LogicalWindow& window, Oid function, ExprPtr argument,
                             const NewColumn& new_column);

/// Adds a column to `plan` for each of `values`. In a row, it has the value of the last row up to that one, in the partition
/// and order of `window`, in which `marker` is not NULL. REQUIRES: the values are NULL in the rows before the first such row.
std::vector<OutputColumn> carry_forward(LogicalPtr& plan, const WindowSpecification& window,
                                        ExprPtr marker, std::vector<ExprPtr> values,
                                        const NewColumn& new_column);

}  // namespace aerolith
