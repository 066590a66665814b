#pragma once

#include "planner/nodes/join.h"

namespace aerolith {

/// Joins two inputs sorted ascending by their keys. The right side is a scan that runs once per chunk of the left side,
/// from the chunk's first key to its last. Supports kInner, kLeft, kSemi and kAnti.
struct PhysicalMergeJoin : PhysicalJoin {
    PhysicalMergeJoin() : PhysicalJoin(PlanKind::kMergeJoin) {}
    // The position of the join key in each side's output
    std::uint32_t left_key = 0, right_key = 0;
    Oid key_type = kInvalidOid;  // the type as which the keys are compared: the wider one
    /// The correlation parameters that pass the first and last key of each left chunk to the right scan as its bounds.
    std::uint32_t first_key = 0, last_key = 0;

    static constexpr double kRowCost = 0.03;  // the cost per row of either side

    void derive() override;
    SlotNames describe(Explainer& explainer, ExplainedNode& out) const override;
    const PhysicalNode* pipeline_source() const override;
    std::optional<ScanSlot> filterable_source(std::uint32_t slot) const override;
};

}  // namespace aerolith
