#pragma once

#include "planner/nodes/lock_rows.h"
#include "planner/nodes/modify.h"

namespace aerolith {

struct PhysicalMergeAction {
    MergeAction::Kind kind = MergeAction::Kind::kNothing;
    bool matched = false;
    std::vector<ExprPtr> condition;  // one or none
    std::vector<std::pair<std::size_t, ExprPtr>>
        values;  // position in `row`, value over the child's slots
};

struct PhysicalMerge : PhysicalModify {
    static constexpr double kRowCost = 5;
    PhysicalMerge() : PhysicalModify(PlanKind::kMerge, "Merge", kRowCost) {}
    PhysicalRowMark mark;
    std::vector<PhysicalMergeAction> actions;
    std::vector<std::unique_ptr<PhysicalMerge>> members;  // without children: they get its rows
    std::vector<ExprPtr> recheck;
};

}  // namespace aerolith
