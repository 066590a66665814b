#pragma once

#include "executor/context.h"
#include "planner/physical/explain.h"

namespace aerolith {

using PlanStatistics = std::map<const PhysicalNode*, PlanNodeStatistics>;

/// Returns the plan tree for EXPLAIN. `statistics` holds the measurements of an execution, or is nullptr if the plan
/// was not run.
ExplainedNode measured_plan(const PhysicalPlan& plan, bool verbose, PlanStatistics* statistics);

inline double milliseconds(std::int64_t nanoseconds) {
    return static_cast<double>(nanoseconds) / 1e6;
}

/// The measured plan of the query inside a utility statement, such as CREATE TABLE AS.
struct PlanReport {
    bool verbose = false;
    std::optional<ExplainedNode> plan = {};  ///< nullopt if the query did not run
};

}  // namespace aerolith
