#pragma once

#include "planner/nodes/node.h"

namespace aerolith {

struct PhysicalAggregate : PhysicalNode {
    static constexpr double kRowCost = 0.05;
    PhysicalAggregate() : PhysicalNode(PlanKind::kAggregate) {}
    std::vector<ExprPtr> groups;
    std::vector<ExprPtr> aggregates;  // kAggregate
    /// The grouping keys by which the input is sorted. If there are any, groups are returned as soon
    /// as they are complete, in the order of these keys.
    std::vector<ExprPtr> presorted;
    WorkDivision division;  // as of a gather: each part is aggregated, the results are combined
    bool is_partitioned = false;  // instead, the threads of the division aggregate hash partitions

    void derive() override;
    SlotNames describe(Explainer& explainer, ExplainedNode& out) const override;
    std::optional<ScanSlot> filterable_source(std::uint32_t slot) const override;
    Shown shown() const override { return division.any() ? Shown::kWithHelper : Shown::kAlone; }
};

}  // namespace aerolith
