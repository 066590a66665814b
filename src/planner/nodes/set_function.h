#pragma once

#include "planner/nodes/node.h"

namespace aerolith {

/// Evaluates set-returning functions, either in FROM or for each row of the child. See LogicalSetFunction.
struct PhysicalSetFunction : PhysicalNode {
    static constexpr double kRowCost = 0.05;
    explicit PhysicalSetFunction(PlanKind kind = PlanKind::kProjectSet) : PhysicalNode(kind) {}
    /// Returns whether the node has a single function that can be called for many child rows at once.
    bool is_batched() const {
        return !children.empty() && items.size() == 1 && items[0].function &&
               items[0].function->spec->open_batch && !items[0].unpacks_records() &&
               std::ranges::none_of(items[0].arguments,
                                    [](const ExprPtr& argument) { return is_volatile(*argument); });
    }
    std::vector<SetFunctionItem> items;
    bool ordinality = false;
    std::string alias;

    void derive() override;
    SlotNames describe(Explainer& explainer, ExplainedNode& out) const override;
    const PhysicalNode* pipeline_source() const override;
};

}  // namespace aerolith
