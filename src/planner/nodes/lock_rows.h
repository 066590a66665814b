#pragma once

#include "planner/nodes/node.h"

namespace aerolith {

/// Describes the rows of one table to lock: a RowMark whose columns are resolved to slots (positions in the input row).
struct PhysicalRowMark {
    RelationPtr table;
    std::uint32_t row_key_slot = 0;
    /// Pairs of a slot and the attnum of the table column in it. The slots are refreshed when a newer row version is
    /// found.
    std::vector<std::pair<std::uint32_t, std::int16_t>> slots;
    RowLockStrength strength = RowLockStrength::kUpdate;
    LockWait wait = LockWait::kBlock;
    /// The attnums of the columns whose large out-of-line values are not loaded.
    std::vector<std::int16_t> unread;
};

/// Locks the rows of its child for FOR UPDATE and the other locking clauses. See LogicalLockRows.
struct PhysicalLockRows : PhysicalNode {
    static constexpr double kRowCost = 1;
    PhysicalLockRows() : PhysicalNode(PlanKind::kLockRows) {}
    std::vector<PhysicalRowMark> marks;
    std::vector<ExprPtr> recheck;

    void derive() override;
    SlotNames describe(Explainer& explainer, ExplainedNode& out) const override;
};

}  // namespace aerolith
