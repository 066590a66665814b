#pragma once

#include "planner/nodes/node.h"

namespace aerolith {

/// Reads the rows of a WITH query.
struct PhysicalCteScan : PhysicalNode {
    static constexpr double kRowCost = 0.02;
    PhysicalCteScan() : PhysicalNode(PlanKind::kCteScan) {}
    std::uint32_t cte = 0;
    std::string alias;
    // The columns to return, as positions in the WITH query's output
    std::vector<std::uint32_t> output;
    std::vector<std::string> names;  // the names of the `output` columns, for EXPLAIN
    // True if this is the WITH query's only scan and it runs once, so rows need not be buffered
    bool is_only_reader = false;

    void derive() override;
    SlotNames describe(Explainer& explainer, ExplainedNode& out) const override;
};

}  // namespace aerolith
