#pragma once

#include "planner/nodes/node.h"

namespace aerolith {

/// Groups its input by `groups` and computes `aggregates`. Outputs the grouping keys followed by the aggregates.
struct PhysicalAggregate : PhysicalNode {
    static constexpr double kRowCost = 0.05;
    PhysicalAggregate() : PhysicalNode(PlanKind::kAggregate) {}
    std::vector<ExprPtr> groups;
    std::vector<ExprPtr> aggregates;  // the aggregate calls, of kind ExprKind::kAggregate
    /// The grouping keys by which the input is sorted. If there are any, groups are returned as soon
    /// as they are complete, in the order of these keys.
    std::vector<ExprPtr> presorted;
    // The degree of parallelism. If nonzero, each worker aggregates some of the input and the partial results are
    // combined.
    Parallelism division;
    // If true, each parallel worker aggregates whole hash partitions, so there are no partial results to combine.
    bool is_partitioned = false;

    void derive() override;
    SlotNames describe(Explainer& explainer, ExplainedNode& out) const override;
    std::optional<ScanSlot> filterable_source(std::uint32_t slot) const override;
    Shown shown() const override { return division.any() ? Shown::kWithHelper : Shown::kAlone; }
};

}  // namespace aerolith
