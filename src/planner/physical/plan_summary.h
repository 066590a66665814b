#pragma once

#include <string>

#include "planner/physical/plan_fwd.h"

namespace aerolith {

/// Returns the text of EXPLAIN with `?` for each constant, so that it contains no literal and no parameter value.
/// Shortens long expressions, and the whole to 8 kB. Returns an empty string for a plan of more than 200 nodes. Cannot
/// be cancelled, and does not suspend the calling fiber.
std::string summarize_plan(const PhysicalPlan& plan);

/// Returns this thread's flag that is set during summarize_plan(), for print_expr().
bool& summarizes_expressions();

}  // namespace aerolith
