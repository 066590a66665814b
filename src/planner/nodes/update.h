#pragma once

#include "planner/nodes/lock_rows.h"
#include "planner/nodes/modify.h"

namespace aerolith {

struct PhysicalUpdate : PhysicalModify {
    static constexpr double kRowCost = 5;
    PhysicalUpdate() : PhysicalModify(PlanKind::kUpdate, "Update", kRowCost) {}
    PhysicalRowMark mark;
    /// The SET list, as pairs of a position in `row` and an expression over the child's slots.
    std::vector<std::pair<std::size_t, ExprPtr>>
        assignments;
    std::vector<ExprPtr> recheck;
};

}  // namespace aerolith
