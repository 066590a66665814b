#pragma once

#include "planner/logical/operators.h"

// Plans set-returning functions in the select list, grouping keys and windows. A ProjectSet operator runs them in
// lockstep below the operator that uses their results.
namespace aerolith {

class BindContext;
struct SelectLevel;

/// Adds operators on top of `plan` that evaluate the set-returning calls in `exprs`, innermost first, and replaces each
/// call with its result. Equal calls are evaluated once, and are also replaced where they occur in the further
/// expressions `readers`.
void plan_set_calls(BindContext& context, std::span<ExprPtr* const> exprs,
                    std::span<ExprPtr* const> readers, LogicalPtr& plan);
/// Returns a plan for a single row of VALUES that contains set-returning calls.
LogicalPtr plan_set_row(BindContext& context, LogicalValues& values);
/// Moves set-returning calls after DISTINCT ON, unless it or ORDER BY uses their results. Returns the targets to
/// evaluate afterwards, or an empty list; `level.targets` keeps their inputs.
std::vector<ProjectItem> postpone_set_calls(BindContext& context, SelectLevel& level);
/// Adds a projection of `targets` on top of `plan`, evaluating their set-returning calls first.
void project_sets(BindContext& context, std::vector<ProjectItem> targets, LogicalPtr& plan);
/// Adds operators on top of `plan` that evaluate the set-returning calls in `targets`. See plan_set_calls().
void plan_set_functions(BindContext& context, std::vector<ProjectItem>& targets, LogicalPtr& plan);

}  // namespace aerolith
