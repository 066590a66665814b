#pragma once

#include <string>

#include "planner/physical/plan_fwd.h"

namespace aerolith {

/// Returns the text of EXPLAIN with `?` for each constant, so that it contains no literal and no parameter value.
/// Shortens long expressions, and the whole to 8 kB. Returns an empty string for a plan of more than 200 nodes.
/// Also returns one if the running statement is cancelled or out of memory, and does not abort that statement.
std::string summarize_plan(const PhysicalPlan& plan);

}  // namespace aerolith
