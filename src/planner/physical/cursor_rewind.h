#pragma once

#include "planner/physical/plan.h"

namespace aerolith {

/// Returns how a cursor over `node` can move backward. Returns kNone for the plans that PostgreSQL cannot scan backward,
/// such as joins and aggregates. `is_repeatable` is false if the query calls a volatile function.
CursorRewind cursor_rewind(const PhysicalNode& node, bool is_repeatable);

}  // namespace aerolith
