#pragma once

#include "planner/nodes/node.h"

namespace aerolith {

/// The base class of joins. Outputs the left slots followed, except for kSemi and kAnti, by the right slots.
struct PhysicalJoin : PhysicalNode {
    using PhysicalNode::PhysicalNode;
    JoinKind join = JoinKind::kInner;
    /// The join conditions other than the keys, over the left slots followed by the right slots.
    std::vector<ExprPtr> conditions;

    /// The cost of combining two rows into one output row.
    static constexpr double kPairCost = 0.02;

  protected:
    void derive_columns();
    /// Returns the slot names of child `side`, in which the columns of tables have their table's alias as a prefix.
    SlotNames qualified(std::size_t side, SlotNames names) const;
    /// Adds the join type and join filter to the EXPLAIN node `out`, and returns the names of the output slots. Every
    /// join's describe() calls it last.
    SlotNames describe_join(SlotNames left, const SlotNames& right, Explainer& explainer,
                            ExplainedNode& out) const;
};

}  // namespace aerolith
