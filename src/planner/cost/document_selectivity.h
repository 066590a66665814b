#pragma once

#include "catalog/statistics.h"
#include "functions/eval_context.h"
#include "planner/logical/expr.h"

// Estimates for conditions on the fields of a jsonb column. They evaluate the condition itself for the values that
// ANALYZE has kept of its path, so they cover every operator, function and cast.
namespace aerolith {

/// Returns the statistics of the one path that `expr` reads, or null if it reads several or there are none.
const PathStatistics* find_path_statistics(const ColumnStatistics& column, const Expr& expr);

/// Returns the fraction of the rows that meet all conditions, or nullopt if that is unknown.
/// REQUIRES: the conditions read only `column`, and if there are several, the same path.
std::optional<double> document_selectivity(const ColumnStatistics& column,
                                           const std::vector<const Expr*>& conditions,
                                           EvalContext& eval);

}  // namespace aerolith
