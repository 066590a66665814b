#pragma once

#include "planner/nodes/lock_rows.h"
#include "planner/nodes/modify.h"

namespace aerolith {

struct PhysicalDelete : PhysicalModify {
    static constexpr double kRowCost = 3;
    PhysicalDelete() : PhysicalModify(PlanKind::kDelete, "Delete", kRowCost) {}
    PhysicalRowMark mark;
    std::vector<ExprPtr> recheck;
};

}  // namespace aerolith
