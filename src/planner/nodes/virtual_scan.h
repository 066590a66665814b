#pragma once

#include "planner/nodes/node.h"

namespace aerolith {

struct PhysicalVirtualScan : PhysicalNode {
    PhysicalVirtualScan() : PhysicalNode(PlanKind::kVirtualScan) {}
    const VirtualTable* table = nullptr;
    std::string alias;
    std::vector<std::int16_t> output;  // 1-based positions
    std::vector<ExprPtr> filter;

    void derive() override;
    SlotNames describe(Explainer& explainer, ExplainedNode& out) const override;
};

}  // namespace aerolith
