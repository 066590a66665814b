#pragma once

#include <span>

#include "planner/bind/bound_statement.h"
#include "planner/physical/plan_fwd.h"

namespace aerolith {

class EvalContext;
struct PlanHints;

/// Where a statement's parameters come from. CustomPlans uses this to decide when to plan again for specific values.
enum class ParameterOrigin : std::uint8_t {
    kPrepared,  ///< a named prepared statement, or a statement in a function
    kUnnamed,   ///< the unnamed statement of the extended query protocol
    kLiterals,  ///< the server replaced literals by parameters
};

/// Chooses, for each execution of a statement with parameters, between its generic plan and a custom
/// plan for the parameter values. For kPrepared, the policy is that of PostgreSQL's plan_cache_mode,
/// except that a generic plan that costs little more than planning is used from the start. Other
/// statements get their generic plan only if it is cheap for any values. Not thread-safe.
class CustomPlans {
  public:
    /// Returns a plan chooser with its own copy of the logical plan, or null if parameter values cannot change the
    /// plan.
    static std::unique_ptr<CustomPlans> make(const BoundStatement& bound, ParameterOrigin origin);
    CustomPlans(const BoundStatement& bound, ParameterOrigin origin, bool must_fold)
        : plan_(bound.plan->clone()),
          tables_(bound.tables),
          is_for_cursor_(bound.is_for_cursor),
          origin_(origin),
          must_fold_(must_fold) {}

    /// Returns `generic`, or a custom plan that is valid only for the parameter `values`. If planning for these values
    /// raises an error, returns `generic`, except that for kLiterals it returns the custom plan with its constant_error
    /// set.
    PhysicalPlanPtr choose(const PhysicalPlanPtr& generic, std::span<const Value> values,
                           EvalContext& eval, const PlanHints* hints);

  private:
    bool wants_custom_plan(const PhysicalPlan& generic, EvalContext& eval) const;

    const LogicalPtr plan_;
    const std::vector<TableUse> tables_;
    const bool is_for_cursor_;
    const ParameterOrigin origin_;
    // True if folding constants could raise an error for some literal values, even if no row reaches the expression.
    // Such a statement always gets a custom plan.
    const bool must_fold_;
    std::size_t custom_count_ = 0;
    double custom_cost_ = 0;  // the total estimated cost of the custom plans made so far
};

}  // namespace aerolith
