#pragma once

#include "planner/nodes/node.h"

namespace aerolith {

/// Groups its input by `groups` and computes `aggregates`. Outputs the grouping keys followed by the aggregates.
struct PhysicalAggregate : PhysicalNode {
    static constexpr double kRowCost = 0.05;
    PhysicalAggregate() : PhysicalNode(PlanKind::kAggregate) {}
    std::vector<ExprPtr> groups;
    std::vector<ExprPtr> aggregates;  // kAggregate
    /// The grouping keys by which the input is sorted. If there are any, groups are returned as soon
    /// as they are complete, in the order of these keys.
    std::vector<ExprPtr> presorted;
    // If set, workers aggregate parts of the input in parallel and their partial results are combined.
    Parallelism division;
    // If true, each worker instead aggregates whole hash partitions, so there are no partial results.
    bool is_partitioned = false;

    void derive() override;
    SlotNames describe(Explainer& explainer, ExplainedNode& out) const override;
    std::optional<ScanSlot> filterable_source(std::uint32_t slot) const override;
    Shown shown() const override { return division.any() ? Shown::kWithHelper : Shown::kAlone; }
};

}  // namespace aerolith
