#pragma once

#include "planner/nodes/join.h"

namespace aerolith {

/// Both sides come in the ascending order of their key. The right one is a scan, which runs once for
/// each chunk of the left one: from its first key to its last, which are correlation parameters.
/// kInner, kLeft, kSemi, kAnti.
struct PhysicalMergeJoin : PhysicalJoin {
    PhysicalMergeJoin() : PhysicalJoin(PlanKind::kMergeJoin) {}
    std::uint32_t left_key = 0, right_key = 0;  // slots
    Oid key_type = kInvalidOid;                 // as of a hash join
    std::uint32_t first_key = 0, last_key = 0;

    static constexpr double kRowCost = 0.03;  // for each row of either side

    void derive() override;
    SlotNames describe(Explainer& explainer, ExplainedNode& out) const override;
    const PhysicalNode* pipeline_source() const override;
    std::optional<ScanSlot> filterable_source(std::uint32_t slot) const override;
};

}  // namespace aerolith
