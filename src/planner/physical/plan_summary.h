#pragma once

#include <string>

#include <functional>
#include "planner/physical/plan_fwd.h"

namespace aerolith {

/// Returns the text of EXPLAIN with `?` for each constant, so that it contains no literal and no parameter value.
/// Shortens long expressions, and the whole to 8 kB. Returns an empty string for a plan of more than 200 nodes.
/// Also returns one if the running statement is cancelled or out of memory, and does not abort that statement.
std::string summarize_plan(const PhysicalPlan& plan);

/// Calls `describe`, which examines a plan, like summarize_plan(): a cancellation or a lack of memory ends it, and makes
/// this function return false, without aborting the running statement.
bool describe_safely(const std::function<void()>& describe);

}  // namespace aerolith
