#pragma once

#include "planner/hints/plan_hints.h"
#include "planner/physical/plan.h"

namespace aerolith {

/// Like relation_names() of a logical operator.
RelationNames relation_names(const PhysicalNode& node);

/// Returns the hints that reproduce the scans, the join methods and the join order of a plan.
PlanHints plan_outline(const PhysicalPlan& plan);

/// Returns a hash of the same properties, which is equal on all nodes, or 0 if the plan scans no table.
std::uint64_t plan_id(const PhysicalPlan& plan);

struct UnusedHint {
    std::size_t position;  ///< in PlanHints::all
    std::string reason;
};
/// Returns the hints that the plan does not follow, in ascending positions.
std::vector<UnusedHint> unused_hints(const PlanHints& hints, const PhysicalPlan& plan);

}  // namespace aerolith
