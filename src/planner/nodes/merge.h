#pragma once

#include "planner/nodes/lock_rows.h"
#include "planner/nodes/modify.h"

namespace aerolith {

struct PhysicalMergeAction {
    MergeAction::Kind kind = MergeAction::Kind::kNothing;
    bool matched = false, by_source = false;
    std::vector<ExprPtr> condition;  // the AND condition of the WHEN clause; empty or one element
    /// The new values, as pairs of a position in PhysicalModify::row and an expression over the child's slots.
    std::vector<std::pair<std::size_t, ExprPtr>> values;
};

struct PhysicalMerge : PhysicalModify {
    static constexpr double kRowCost = 5;
    PhysicalMerge() : PhysicalModify(PlanKind::kMerge, "Merge", kRowCost) {}
    PhysicalRowMark mark;
    std::vector<PhysicalMergeAction> actions;
    // One node per partition or inheritance child of the target. They have no child node and receive this node's rows.
    std::vector<std::unique_ptr<PhysicalMerge>> members;
    std::vector<ExprPtr> recheck, has_source, rejoin;  // see LogicalMerge
};

}  // namespace aerolith
