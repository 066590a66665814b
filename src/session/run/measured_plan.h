#pragma once

#include "executor/context.h"
#include "planner/physical/explain.h"

namespace aerolith {

using PlanStatistics = std::map<const PhysicalNode*, ExecContext::NodeStatistics>;

/// As EXPLAIN shows it. `statistics`: of a run; null: there was none.
ExplainedNode measured_plan(const PhysicalPlan& plan, bool verbose, PlanStatistics* statistics);

inline double milliseconds(std::int64_t nanoseconds) {
    return static_cast<double>(nanoseconds) / 1e6;
}

}  // namespace aerolith
