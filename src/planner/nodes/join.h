#pragma once

#include "planner/nodes/node.h"

namespace aerolith {

/// Yields the left slots, and but for kSemi and kAnti the right ones behind them.
struct PhysicalJoin : PhysicalNode {
    using PhysicalNode::PhysicalNode;
    JoinKind join = JoinKind::kInner;
    /// Besides its keys; over left slots followed by right slots.
    std::vector<ExprPtr> conditions;

    /// Of making a row of two.
    static constexpr double kPairCost = 0.02;

  protected:
    void derive_columns();
    /// What all joins end their description with.
    SlotNames describe_join(SlotNames left, const SlotNames& right, Explainer& explainer,
                            ExplainedNode& out) const;
};

}  // namespace aerolith
