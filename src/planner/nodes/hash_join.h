#pragma once

#include "planner/nodes/join.h"

namespace aerolith {

/// Builds a hash table of the right child. All kinds; kRight and kFull emit unmatched right rows at
/// the end.
struct PhysicalHashJoin : PhysicalJoin {
    PhysicalHashJoin() : PhysicalJoin(PlanKind::kHashJoin) {}
    std::vector<ExprPtr> left_keys, right_keys;  // over each side's slots
    std::vector<Oid> key_types;  // what each pair is compared as: the wider type of two
    /// The left side runs first and is kept, so that its keys can filter the right one. Not of
    /// kRight and kFull, nor in a pipeline.
    bool left_first = false;
    double right_share = 1;  // that those keys leave

    /// Whether its sides are divided by key, so that each partition is joined by itself.
    bool is_partitioned() const {
        return child().kind == PlanKind::kExchange || child().kind == PlanKind::kShippedRows;
    }

    static constexpr double kBuildRowCost = 0.15;
    /// Returns the cost of probing with `rows`, of which a runtime filter stops `stopped_rows`.
    static double probe_cost(double rows, double stopped_rows);
    /// Whether the two sides of an equality are columns that can be filtered by each other.
    static bool are_filter_keys(const Expr& left, const Expr& right);

    void derive() override;
    SlotNames describe(Explainer& explainer, ExplainedNode& out) const override;
    const PhysicalNode* pipeline_source() const override;
    std::optional<ScanSlot> filterable_source(std::uint32_t slot) const override;
    Shown shown() const override { return Shown::kWithHelper; }
};

}  // namespace aerolith
