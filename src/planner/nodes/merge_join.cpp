#include "planner/nodes/merge_join.h"

#include "planner/nodes/explainer.h"
#include "planner/nodes/scan.h"
#include "planner/physical/parallel_safety.h"

namespace aerolith {

void PhysicalMergeJoin::derive() {
    derive_columns();
    cost = child(0).cost + child(1).cost + (child(0).rows + child(1).rows) * kRowCost;
}

SlotNames PhysicalMergeJoin::describe(Explainer& explainer, ExplainedNode& out) const {
    SlotNames left = explainer.add(child(0), out), right = explainer.add(child(1), out);
    name_node(out, "Merge Join");
    add_conditions(
        out, "Merge Cond",
        {fmt::format("({} = {})", qualified(0, left)[left_key], qualified(1, right)[right_key])});
    return describe_join(std::move(left), right, explainer, out);
}

const PhysicalNode* PhysicalMergeJoin::pipeline_source() const {
    const auto& right = static_cast<const PhysicalScan&>(child(1));
    const bool is_free = all_parallel_safe(conditions) && all_parallel_safe(right.filter) &&
                         all_parallel_safe(right.range.equal) && !right.gate;
    return is_free ? child().pipeline_source() : nullptr;
}

std::optional<ScanSlot> PhysicalMergeJoin::filterable_source(std::uint32_t slot) const {
    if (slot >= child().types.size() || !all_parallel_safe(conditions)) return std::nullopt;
    return child().filterable_source(slot);
}

}  // namespace aerolith
