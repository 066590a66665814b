#pragma once

#include "executor/operator.h"
#include "planner/nodes/aggregate.h"
#include "planner/nodes/commands.h"
#include "planner/nodes/cte.h"
#include "planner/nodes/cte_scan.h"
#include "planner/nodes/delete.h"
#include "planner/nodes/distinct.h"
#include "planner/nodes/empty.h"
#include "planner/nodes/filter.h"
#include "planner/nodes/gather.h"
#include "planner/nodes/hash_join.h"
#include "planner/nodes/insert.h"
#include "planner/nodes/limit.h"
#include "planner/nodes/merge.h"
#include "planner/nodes/merge_join.h"
#include "planner/nodes/nested_loop_join.h"
#include "planner/nodes/project.h"
#include "planner/nodes/recursive.h"
#include "planner/nodes/scan.h"
#include "planner/nodes/set_function.h"
#include "planner/nodes/set_operation.h"
#include "planner/nodes/sort.h"
#include "planner/nodes/update.h"
#include "planner/nodes/values.h"
#include "planner/nodes/virtual_scan.h"
#include "planner/nodes/window.h"

namespace aerolith {

/// Creates the operator for a plan node. There is one such factory per node kind, and make_operator_tree() in list.cpp
/// dispatches to them.
OperatorPtr make_empty(const PhysicalEmpty& node, ExecContext& context);
OperatorPtr make_scan(const PhysicalScan& node, ExecContext& context);
/// Runs the scan at the nodes that store its rows, or else runs the result of `make_local`.
OperatorPtr make_pushed_down_scan(const PhysicalScan& node, std::function<OperatorPtr()> make_local,
                                  ExecContext& context);
OperatorPtr make_commands(const PhysicalCommands& node, ExecContext& context);
OperatorPtr make_gated_scan(const PhysicalScan& node, ExecContext& context);
OperatorPtr make_bitmap_scan(const PhysicalScan& node, ExecContext& context);
OperatorPtr make_distance_scan(const PhysicalScan& node, ExecContext& context);
OperatorPtr make_nearest_scan(const PhysicalScan& node, ExecContext& context);
OperatorPtr make_vector_scan(const PhysicalScan& node, ExecContext& context);
OperatorPtr make_approximate_sort(const PhysicalSort& node, ExecContext& context);
OperatorPtr make_virtual_scan(const PhysicalVirtualScan& node, ExecContext& context);
OperatorPtr make_values(const PhysicalValues& node, ExecContext& context);
OperatorPtr make_past_query(const PhysicalValues& node, ExecContext& context);
OperatorPtr make_set_function(const PhysicalSetFunction& node, ExecContext& context);
OperatorPtr make_project(const PhysicalProject& node, ExecContext& context);
OperatorPtr make_filter(const PhysicalFilter& node, ExecContext& context);
OperatorPtr make_nested_loop_join(const PhysicalNestedLoopJoin& node, ExecContext& context);
OperatorPtr make_hash_join(const PhysicalHashJoin& node, ExecContext& context);
OperatorPtr make_merge_join(const PhysicalMergeJoin& node, ExecContext& context);
OperatorPtr make_aggregate(const PhysicalAggregate& node, ExecContext& context);
OperatorPtr make_sort(const PhysicalSort& node, ExecContext& context);
OperatorPtr make_incremental_sort(const PhysicalSort& node, ExecContext& context);
OperatorPtr make_limit(const PhysicalLimit& node, ExecContext& context);
OperatorPtr make_distinct(const PhysicalDistinct& node, ExecContext& context);
OperatorPtr make_set_operation(const PhysicalSetOperation& node, ExecContext& context);
OperatorPtr make_merge_append(const PhysicalSetOperation& node, ExecContext& context);
OperatorPtr make_cte(const PhysicalCte& node, ExecContext& context);
OperatorPtr make_cte_scan(const PhysicalCteScan& node, ExecContext& context);
OperatorPtr make_recursive(const PhysicalRecursive& node, ExecContext& context);
OperatorPtr make_window(const PhysicalWindow& node, ExecContext& context);
OperatorPtr make_lock_rows(const PhysicalLockRows& node, ExecContext& context);
OperatorPtr make_instead_of(const PhysicalModify& node, ExecContext& context);
OperatorPtr make_foreign_change(const PhysicalModify& node, ExecContext& context);
OperatorPtr make_insert(const PhysicalInsert& node, ExecContext& context);
OperatorPtr make_update(const PhysicalUpdate& node, ExecContext& context);
OperatorPtr make_delete(const PhysicalDelete& node, ExecContext& context);
OperatorPtr make_merge(const PhysicalMerge& node, ExecContext& context);
OperatorPtr make_gather(const PhysicalGather& node, ExecContext& context);

}  // namespace aerolith
