#include "planner/nodes/project.h"

#include "planner/nodes/explainer.h"
#include "planner/physical/parallel_safety.h"

namespace aerolith {

void PhysicalProject::derive() {
    const auto computed = std::ranges::count_if(
        exprs, [](const ExprPtr& expr) { return expr->kind != ExprKind::kSlot; });
    for (const ExprPtr& expr : exprs) types.push_back(expr->type);
    rows = child().rows;
    startup_cost = child().startup_cost;
    cost = child().cost + rows * kValueCost * static_cast<double>(computed);
}

SlotNames PhysicalProject::describe(Explainer& explainer, ExplainedNode& out) const {
    return explainer.printed(exprs, child().describe(explainer, out));
}

const PhysicalNode* PhysicalProject::pipeline_source() const {
    return all_parallel_safe(exprs) ? child().pipeline_source() : nullptr;
}

std::optional<ScanSlot> PhysicalProject::filterable_source(std::uint32_t slot) const {
    return source_of_item(exprs, slot);
}

PhysicalPtr project_columns(PhysicalPtr input, const std::vector<ColumnId>& columns) {
    if (input->columns == columns) return input;
    auto project = std::make_unique<PhysicalProject>();
    for (ColumnId id : columns) {
        const std::uint32_t slot = find_slot(input->columns, id);
        project->exprs.push_back(make_slot(slot, input->types[slot]));
    }
    project->columns = columns;
    return finish(std::move(project), std::move(input));
}

}  // namespace aerolith
