#pragma once

#include "planner/bind/binder.h"
#include "planner/physical/plan.h"

namespace aerolith {

/// Applies the rewrite rules to a bound statement and chooses its physical plan. Consumes `bound.plan`. Errors found
/// while planning are stored in PhysicalPlan::constant_error.
PhysicalPlanPtr plan_statement(BoundStatement& bound, EvalContext& eval);
/// Like plan_statement(), for a logical plan without a statement, such as the insert of COPY. `tables` lists the tables
/// that the plan uses.
PhysicalPlanPtr plan_query(LogicalPtr plan, std::span<const TableUse> tables, EvalContext& eval,
                           bool is_for_cursor = false);

}  // namespace aerolith
