#pragma once

#include "planner/logical/operators.h"

namespace aerolith {

/// Moves the items of `project` that satisfy `is_lifted` into a new projection above `op`, which replaces `op` and has
/// the same output columns. REQUIRES: `project` is a child of `op`, which passes those items on without reading them.
void lift_items(LogicalPtr& op, LogicalProject& project,
                const std::function<bool(const ProjectItem&)>& is_lifted);

}  // namespace aerolith
