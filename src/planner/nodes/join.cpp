#include "planner/nodes/join.h"

#include "planner/nodes/explainer.h"
#include "planner/nodes/project.h"
#include "planner/nodes/scan.h"

namespace aerolith {
namespace {

std::string_view join_name(JoinKind kind) {
    constexpr std::string_view kNames[] = {"Inner", "Left", "Right", "Full", "Semi", "Anti"};
    return kNames[static_cast<std::size_t>(kind)];
}

/// Returns the table scan whose column reaches the output `slot` of `node` unchanged, or null.
const PhysicalScan* scan_below_slot(const PhysicalNode& node, std::size_t slot) {
    if (node.kind == PlanKind::kScan) return static_cast<const PhysicalScan*>(&node);
    if (slot >= node.columns.size()) return nullptr;
    if (node.kind == PlanKind::kProject) {
        const Expr& item = *static_cast<const PhysicalProject&>(node).exprs[slot];
        return item.kind == ExprKind::kSlot ? scan_below_slot(node.child(), item.column())
                                            : nullptr;
    }
    for (const PhysicalPtr& child : node.children)
        for (std::size_t at = 0; at < child->columns.size(); ++at)
            if (child->columns[at] == node.columns[slot]) return scan_below_slot(*child, at);
    return nullptr;
}

}  // namespace

void PhysicalJoin::derive_columns() {
    if (join != JoinKind::kSemi && join != JoinKind::kAnti) pass_through_columns(child(1));
    pass_through_columns(child(0));
}

SlotNames PhysicalJoin::qualified(std::size_t side, SlotNames names) const {
    for (std::size_t slot = 0; slot < names.size(); ++slot)
        if (const PhysicalScan* scan = scan_below_slot(child(side), slot))
            names[slot] = scan->alias + "." + names[slot];
    return names;
}

SlotNames PhysicalJoin::describe_join(SlotNames left, const SlotNames& right, Explainer& explainer,
                                      ExplainedNode& out) const {
    if (out.title.ends_with(" Join") && join != JoinKind::kInner)
        out.title.resize(out.title.rfind(' '));
    if (join != JoinKind::kInner) out.title += fmt::format(" {} Join", join_name(join));
    identify(out, "Join Type", join_name(join));
    SlotNames both = qualified(0, left);
    std::ranges::move(qualified(1, right), std::back_inserter(both));
    add_conditions(out, "Join Filter", explainer.printed(conditions, both));
    SlotNames names = std::move(left);
    names.insert(names.end(), right.begin(), right.end());
    names.resize(columns.size());
    return names;
}

}  // namespace aerolith
