#pragma once

#include <functional>
#include <map>
#include <span>

#include "planner/physical/plan.h"

namespace aerolith {

// A runtime constant is a part of a filter condition that only the session can evaluate, and that has one value for all
// rows: `current_user`, `current_setting('app.tenant')::int`, or an init plan. The session evaluates it before a parallel
// pipeline starts, so that other threads and nodes can apply the filter.

using RuntimeConstants = std::map<const Expr*, Value>;

/// Returns whether `test` holds for every node of `conditions` that is not within a runtime constant.
bool all_but_runtime_constants(std::span<const ExprPtr> conditions,
                               const std::function<bool(const Expr&)>& test);

/// Returns the runtime constants in the scans and filters of a plan fragment. Omits the right sides of broadcast and
/// partitioned joins, which run separately.
std::vector<const Expr*> find_runtime_constants(const PhysicalNode& fragment);

}  // namespace aerolith
