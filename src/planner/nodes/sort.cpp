#include "planner/nodes/sort.h"

#include <cmath>
#include "planner/nodes/explainer.h"

namespace aerolith {
namespace {

constexpr double kComparisonCost = 0.15;

}  // namespace

void PhysicalSort::derive() {
    pass_through_rows(child());
    startup_cost = cost += cost_of(rows);
}

SlotNames PhysicalSort::describe(Explainer& explainer, ExplainedNode& out) const {
    ExplainedNode* sorting = &out;
    if (division.any()) {
        name_node(out, "Gather Merge");
        add_division(out, division);
        explainer.divide(child());
        sorting = &out.children.emplace_back(estimated(*this, child().cost));
    }
    SlotNames names = explainer.add(child(), *sorting);
    name_node(*sorting, presorted_keys > 0 ? "Incremental Sort" : "Sort");
    explainer.add_sort_keys(*sorting, keys, names);
    std::vector<std::string> texts;
    for (const SortKey& key : std::span(keys).first(presorted_keys))
        texts.push_back(explainer.print(*key.expr, names));
    add_list(*sorting, "Presorted Key", texts);
    return names;
}

double PhysicalSort::cost_of(double rows) {
    return rows * kComparisonCost * std::log2(rows + 2);
}

}  // namespace aerolith
