#include "planner/nodes/aggregate.h"

#include "planner/nodes/explainer.h"
#include "planner/physical/parallel_safety.h"

namespace aerolith {

void PhysicalAggregate::derive() {
    for (const ExprPtr& group : groups) types.push_back(group->type);
    for (const ExprPtr& call : aggregates) types.push_back(call->type);
    if (groups.empty()) rows = 1;
    cost = child().cost + child().rows * kRowCost;
}

SlotNames PhysicalAggregate::describe(Explainer& explainer, ExplainedNode& out) const {
    const bool has_groups = !groups.empty();
    ExplainedNode* first = &out;
    if (presorted.empty()) {
        name_aggregate(out, has_groups, division.any() && !is_partitioned ? "Finalize" : "");
    } else {
        name_node(out, "Aggregate", "GroupAggregate");
        identify(out, "Strategy", "Sorted");
        identify(out, "Partial Mode", "Simple");
    }
    if (division.any()) {
        ExplainedNode& gather = out.children.emplace_back(estimated(*this, child().cost));
        name_node(gather, "Gather");
        add_division(gather, division);
        explainer.add_notes(*this, gather);
        explainer.divide(child());
        first = is_partitioned ? &gather
                               : &gather.children.emplace_back(estimated(*this, child().cost));
        if (!is_partitioned) name_aggregate(*first, has_groups, "Partial");
    }
    const SlotNames below = explainer.add(child(), *first);
    SlotNames names = explainer.printed(groups, below);
    add_list(out, "Group Key", names);
    if (division.any() && !is_partitioned) add_list(*first, "Group Key", names);
    std::ranges::move(explainer.printed(aggregates, below), std::back_inserter(names));
    return names;
}

std::optional<ScanSlot> PhysicalAggregate::filterable_source(std::uint32_t slot) const {
    return all_parallel_safe(aggregates) ? source_of_item(groups, slot) : std::nullopt;
}

}  // namespace aerolith
