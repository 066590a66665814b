#pragma once

#include "planner/nodes/lock_rows.h"
#include "planner/nodes/modify.h"

namespace aerolith {

struct PhysicalMergeAction {
    MergeAction::Kind kind = MergeAction::Kind::kNothing;
    bool matched = false;
    std::vector<ExprPtr> condition;  // empty or one element
    std::vector<std::pair<std::size_t, ExprPtr>>
        values;  // position in `row`, value over the child's slots
};

struct PhysicalMerge : PhysicalModify {
    static constexpr double kRowCost = 5;
    PhysicalMerge() : PhysicalModify(PlanKind::kMerge, "Merge", kRowCost) {}
    PhysicalRowMark mark;
    std::vector<PhysicalMergeAction> actions;
    // For descendant tables; they have no child and receive this node's rows
    std::vector<std::unique_ptr<PhysicalMerge>> members;
    std::vector<ExprPtr> recheck;
};

}  // namespace aerolith
