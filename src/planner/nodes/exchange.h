#pragma once

#include "planner/nodes/node.h"

namespace aerolith {

/// Divides the child's rows by the hash of their keys, for whoever joins a partition of them.
struct PhysicalExchange : PhysicalNode {
    PhysicalExchange() : PhysicalNode(PlanKind::kExchange) {}
    std::vector<ExprPtr> keys;
    std::vector<Oid> key_types;  // as of the join

    void derive() override;
    SlotNames describe(Explainer& explainer, ExplainedNode& out) const override;
    std::optional<ScanSlot> filterable_source(std::uint32_t slot) const override;
    Shown shown() const override { return Shown::kAsChild; }
};

}  // namespace aerolith
