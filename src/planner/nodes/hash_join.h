#pragma once

#include "catalog/spatial/extent.h"
#include "planner/nodes/join.h"

namespace aerolith {

/// A call among the conditions of a join that can be true only if the bounds of its first two arguments pass a test. Each
/// of the two reads one side of the join.
struct SpatialCondition {
    std::uint32_t condition = 0;  ///< the index in PhysicalJoin::conditions
    std::uint8_t operand =
        0;  ///< the argument that is the operand of `test`; the other is the value
    SpatialTest test = SpatialTest::kOverlaps;
    bool is_operand_left = false;
    bool has_radius =
        false;  ///< the third argument widens the operand, and does not read the side of the value
};

/// A hash join that builds on the right child and probes with the left. Supports all join kinds; kRight and kFull emit
/// the unmatched right rows at the end.
struct PhysicalHashJoin : PhysicalJoin {
    PhysicalHashJoin() : PhysicalJoin(PlanKind::kHashJoin) {}
    // The join keys, each over the columns of its own side
    std::vector<ExprPtr> left_keys, right_keys;
    std::vector<Oid> key_types;  // the type each key pair is compared as: the wider one
    /// Set only in a join without keys. Its table then finds rows by their bounds, and EXPLAIN shows a Spatial Join.
    std::optional<SpatialCondition> spatial;
    /// If true, the left side runs first and is buffered, so that its keys can filter the right side. Never set for
    /// kRight or kFull, and such a join cannot be part of a parallel pipeline.
    bool left_first = false;
    /// If true, matching rows have the same hash slot. Each work unit of a parallel pipeline then reads the same range
    /// of slots on both sides and builds its own hash table, so that no input row is sent to another node.
    bool is_colocated = false;
    // With `left_first`: the fraction of right rows that pass the filter on the left keys
    double right_fraction = 1;

    /// Returns whether both sides are hash-partitioned by key, so that each partition is joined separately.
    bool is_partitioned() const {
        return child().kind == PlanKind::kExchange || child().kind == PlanKind::kShippedRows;
    }

    static constexpr double kBuildRowCost = 0.15;
    /// Returns the cost of probing the hash table with `rows` left rows, of which a runtime filter at the scan removes
    /// `stopped_rows`.
    static double probe_cost(double rows, double stopped_rows);
    /// Returns the cost of indexing the bounds of the right rows, and of searching them once for each left row.
    static double spatial_cost(double left_rows, double right_rows);
    /// Returns whether the two sides of an equality can be the keys of a runtime filter: plain columns that compare as
    /// integers.
    static bool are_filter_keys(const Expr& left, const Expr& right);

    void derive() override;
    SlotNames describe(Explainer& explainer, ExplainedNode& out) const override;
    const PhysicalNode* pipeline_source() const override;
    std::optional<ScanSlot> filterable_source(std::uint32_t slot) const override;
    Shown shown() const override { return Shown::kWithHelper; }
};

}  // namespace aerolith
