#pragma once

#include "planner/logical/filtered_scan.h"
#include "planner/physical/path_search.h"

// Path generation for each kind of logical operator. path_search.cpp dispatches to these functions.
namespace aerolith {

/// Returns the paths of a table scan. `own` holds the conditions of the filters directly above the scan, which are
/// evaluated before those of the goal.
PathSet scan_paths(const LogicalScan& op, const FilterConditions& own, const PathGoal& goal,
                   PathSearch& search);
PathSet system_table_paths(const LogicalVirtualScan& op, const ConditionList& own,
                           const PathGoal& goal, PathSearch& search);
PathSet filter_paths(const LogicalFilter& op, const PathGoal& goal, PathSearch& search);
PathSet project_paths(const LogicalProject& op, const PathGoal& goal, PathSearch& search);
PathSet limit_paths(const LogicalLimit& op, const PathGoal& goal, PathSearch& search);
PathSet lock_paths(const LogicalLockRows& op, const PathGoal& goal, PathSearch& search);
PathSet cte_paths(const LogicalCte& op, const PathGoal& goal, PathSearch& search);
PathSet join_paths(const LogicalJoin& op, const PathGoal& goal, PathSearch& search);
PathSet sort_paths(const LogicalSort& op, const PathGoal& goal, PathSearch& search);
PathSet window_paths(const LogicalWindow& op, const PathGoal& goal, PathSearch& search);
PathSet aggregate_paths(const LogicalAggregate& op, const PathGoal& goal, PathSearch& search);
PathSet distinct_paths(const LogicalDistinct& op, const PathGoal& goal, PathSearch& search);
PathSet set_operation_paths(const LogicalSetOperation& op, const PathGoal& goal,
                            PathSearch& search);

/// Returns paths of `op` that are sorted by the whole order of the goal, with a full or an
/// incremental sort where necessary. The goal's limit, if any, applies to the sorted rows.
PathSet sorted_paths(const LogicalOp& op, const PathGoal& goal, PathSearch& search);

/// Returns a path that produces the first rows of `op` in the order `goal.order`, as many as `goal.limit` specifies.
const PlanPath& first_rows_path(const LogicalOp& op, const PathGoal& goal, PathSearch& search);

/// Returns the paths with a filter on top, or unchanged if there is no condition.
PathSet filtered_paths(PathSet paths, const ConditionList& conditions, const PathGoal& goal,
                       PathSearch& search);

/// Returns the estimated number of input rows that a LIMIT and its OFFSET consume, out of `input_rows`.
double rows_read_by(const LogicalLimit& limit, double input_rows);

}  // namespace aerolith
