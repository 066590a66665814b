#pragma once

#include "planner/bind/binder.h"
#include "planner/physical/plan.h"

namespace aerolith {

struct PlanHints;

/// Applies the rewrite rules to a bound statement and chooses its physical plan. Consumes `bound.plan`. Errors found
/// while planning are stored in PhysicalPlan::constant_error.
/// Sends a warning for each of `hints` that it cannot follow, and plans without those.
PhysicalPlanPtr plan_statement(BoundStatement& bound, EvalContext& eval,
                               const PlanHints* hints = nullptr);
/// Like plan_statement(), for a logical plan without a statement, such as the insert of COPY. `tables` lists the tables
/// that the plan uses.
PhysicalPlanPtr plan_query(LogicalPtr plan, std::span<const TableUse> tables, EvalContext& eval,
                           bool is_for_cursor = false, const PlanHints* hints = nullptr);

}  // namespace aerolith
