#pragma once

#include "planner/nodes/node.h"

namespace aerolith {

/// Repartitions the child's rows by the hash of `keys`, as the input of a partitioned hash join.
struct PhysicalExchange : PhysicalNode {
    PhysicalExchange() : PhysicalNode(PlanKind::kExchange) {}
    std::vector<ExprPtr> keys;
    // The type as which each key is hashed; see PhysicalHashJoin::key_types
    std::vector<Oid> key_types;

    void derive() override;
    SlotNames describe(Explainer& explainer, ExplainedNode& out) const override;
    std::optional<ScanSlot> filterable_source(std::uint32_t slot) const override;
    Shown shown() const override { return Shown::kAsChild; }
};

}  // namespace aerolith
