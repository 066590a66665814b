#pragma once

#include "planner/nodes/node.h"

namespace aerolith {

struct PhysicalRowMark {
    RelationPtr table;
    std::uint32_t row_key_slot = 0;
    /// Slots holding the table's columns, with their attnum: refreshed when a newer version is
    /// found.
    std::vector<std::pair<std::uint32_t, std::int16_t>> slots;
    RowLockStrength strength = RowLockStrength::kUpdate;
    LockWait wait = LockWait::kBlock;
    /// The attnums of the columns that have references to large values.
    std::vector<std::int16_t> unread;
};

struct PhysicalLockRows : PhysicalNode {
    static constexpr double kRowCost = 1;
    PhysicalLockRows() : PhysicalNode(PlanKind::kLockRows) {}
    std::vector<PhysicalRowMark> marks;
    std::vector<ExprPtr> recheck;

    void derive() override;
    SlotNames describe(Explainer& explainer, ExplainedNode& out) const override;
};

}  // namespace aerolith
