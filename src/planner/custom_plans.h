#pragma once

#include <span>

#include "planner/bind/bound_statement.h"
#include "planner/physical/plan_fwd.h"

namespace aerolith {

class EvalContext;

/// Chooses, for each execution of a statement with parameters, between its generic plan and a custom
/// plan for the parameter values. The policy is that of PostgreSQL's plan_cache_mode, except that a
/// generic plan that costs little more than planning is used from the start. Not thread-safe.
class CustomPlans {
  public:
    /// Copies the statement's logical plan. Returns null if parameter values cannot change the plan.
    static std::unique_ptr<CustomPlans> make(const BoundStatement& bound);
    CustomPlans(LogicalPtr plan, std::vector<TableUse> tables)
        : plan_(std::move(plan)), tables_(std::move(tables)) {}

    /// Returns `generic`, or a new plan that is valid only for these values.
    PhysicalPlanPtr choose(const PhysicalPlanPtr& generic, std::span<const Value> values,
                           EvalContext& eval);

  private:
    bool wants_custom_plan(const PhysicalPlan& generic, EvalContext& eval) const;

    const LogicalPtr plan_;
    const std::vector<TableUse> tables_;
    std::size_t custom_count_ = 0;
    double custom_cost_ = 0;  // the sum over the custom plans
};

}  // namespace aerolith
