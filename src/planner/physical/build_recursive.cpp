#include "planner/physical/builder.h"

namespace aerolith {

PhysicalPtr PhysicalBuilder::build_recursive(const LogicalRecursive& op) {
    auto node = std::make_unique<PhysicalRecursive>();
    node->cte = op.cte;
    node->all = op.all;
    varying_ctes_.insert(op.cte);
    add_columns(op.columns, *node);
    node->rows = estimator_.rows(op);
    for (std::size_t i = 0; i < op.children.size(); ++i) {
        PhysicalPtr child = build(op.child(i));
        node->inputs.emplace_back();
        for (ColumnId id : op.inputs[i]) {
            auto found = std::ranges::find(child->columns, id);
            ASSERT(found != child->columns.end());
            node->inputs.back().push_back(
                static_cast<std::uint32_t>(found - child->columns.begin()));
        }
        node->children.push_back(std::move(child));
    }
    return finish(std::move(node));
}

}  // namespace aerolith
