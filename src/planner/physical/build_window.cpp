#include "planner/physical/builder.h"

namespace aerolith {

PhysicalBuilder::Built PhysicalBuilder::build_window(const LogicalWindow& op) {
    std::vector<SortKey> keys;
    keys.reserve(op.window.partition.size());
    for (const ExprPtr& expr : op.window.partition) keys.push_back({expr->clone(), false, false});
    for (const SortKey& key : op.window.order) keys.push_back(key.clone());
    Built child = build_sorted(op.child(), keys, {}, nullptr);
    auto node = std::make_unique<PhysicalWindow>();
    const Slots slots = child.node->columns;
    node->window = op.window.clone();
    WindowSpecification::each(node->window, [&](ExprPtr& expr) { expr = resolve(*expr, slots); });
    for (const AggregateItem& item : op.calls) {
        node->calls.push_back(resolve(*item.call, slots));
        node->columns.push_back(item.column.id);
    }
    return {finish(std::move(node), std::move(child.node)), std::move(child.order)};
}

}  // namespace aerolith
