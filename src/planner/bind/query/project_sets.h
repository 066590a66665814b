#pragma once

#include "planner/logical/operators.h"

/// Set-returning functions in a select list, in keys and in windows: the operators that run them,
/// side by side, below what reads their values.
namespace aerolith {

class BindContext;
struct SelectLevel;

/// Runs the calls in `exprs` over the rows of `plan`, those that others take as arguments first.
/// Equal calls are one, in `readers` too.
void plan_set_calls(BindContext& context, std::span<ExprPtr* const> exprs,
                    std::span<ExprPtr* const> readers, LogicalPtr& plan);
/// The rows that a row of VALUES stands for.
LogicalPtr plan_set_row(BindContext& context, LogicalValues& values);
/// Rows are multiplied after DISTINCT ON has chosen among them, unless it or ORDER BY reads a set.
/// Returns the targets that are to follow it, if any; the level keeps what they read.
std::vector<ProjectItem> postpone_set_calls(BindContext& context, SelectLevel& level);
void project_sets(BindContext& context, std::vector<ProjectItem> targets, LogicalPtr& plan);
void plan_set_functions(BindContext& context, SelectLevel& level);

}  // namespace aerolith
