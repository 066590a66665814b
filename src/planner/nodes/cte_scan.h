#pragma once

#include "planner/nodes/node.h"

namespace aerolith {

/// Reads the rows of a WITH query.
struct PhysicalCteScan : PhysicalNode {
    static constexpr double kRowCost = 0.02;
    PhysicalCteScan() : PhysicalNode(PlanKind::kCteScan) {}
    std::uint32_t cte = 0;
    std::string alias;
    std::vector<std::uint32_t> output;  // positions in the definition's output
    std::vector<std::string> names;  // their names, for EXPLAIN
    bool is_only_reader = false;  // the only scan, and it runs once: rows need not be buffered

    void derive() override;
    SlotNames describe(Explainer& explainer, ExplainedNode& out) const override;
};

}  // namespace aerolith
