#include "planner/nodes/hash_join.h"

#include "planner/logical/comparisons.h"
#include "planner/nodes/explainer.h"
#include "planner/physical/parallel_safety.h"

namespace aerolith {
namespace {

constexpr double kProbeRowCost = 0.08, kStoppedRowCost = 0.01;

bool is_parallel_safe(const PhysicalHashJoin& join) {
    return all_parallel_safe(join.left_keys) && all_parallel_safe(join.conditions);
}

}  // namespace

void PhysicalHashJoin::derive() {
    derive_columns();
    bool is_filtered = false;
    for (std::size_t i = 0; i < left_keys.size(); ++i)
        is_filtered |= are_filter_keys(*left_keys[i], *right_keys[i]);
    is_filtered &= join == JoinKind::kInner || join == JoinKind::kSemi;
    startup_cost = child(1).cost + child(1).rows * right_fraction * kBuildRowCost;
    cost = startup_cost + child(0).cost +
           probe_cost(child(0).rows, is_filtered ? child(0).rows - rows : 0) + rows * kPairCost;
    if (spatial) cost += spatial_cost(child(0).rows, child(1).rows);
}

SlotNames PhysicalHashJoin::describe(Explainer& explainer, ExplainedNode& out) const {
    SlotNames left = explainer.add(child(0), out);
    ExplainedNode& hash = out.children.emplace_back(estimated(child(1), child(1).cost));
    hash.measured = explainer.measured(child(1));
    name_node(hash, spatial ? "R-tree" : "Hash", {}, explainer.is_divided(*this));
    explainer.add_notes(*this, hash);
    if (is_colocated) explainer.divide(child(1));
    const SlotNames right = explainer.add(child(1), hash);
    std::vector<std::string> keys;
    keys.reserve(left_keys.size());
    for (std::size_t i = 0; i < left_keys.size(); ++i)
        keys.push_back(fmt::format("({} = {})", explainer.print(*left_keys[i], qualified(0, left)),
                                   explainer.print(*right_keys[i], qualified(1, right))));
    name_node(out, spatial ? "Spatial Join" : "Hash Join", {}, explainer.is_divided(*this));
    add_conditions(out, "Hash Cond", keys);
    if (is_colocated) out.details.emplace_back("Colocated", JsonTree::boolean(true));
    return describe_join(std::move(left), right, explainer, out);
}

const PhysicalNode* PhysicalHashJoin::pipeline_source() const {
    if (left_first || !is_parallel_safe(*this)) return nullptr;
    if (is_partitioned()) return this;
    return keeps_unmatched_right(join) && !is_colocated ? nullptr : child().pipeline_source();
}

std::optional<ScanSlot> PhysicalHashJoin::filterable_source(std::uint32_t slot) const {
    if (keeps_unmatched_right(join) || !is_parallel_safe(*this)) return std::nullopt;
    const auto left_slots = static_cast<std::uint32_t>(child(0).types.size());
    if (slot < left_slots) return child(0).filterable_source(slot);
    return join == JoinKind::kInner ? child(1).filterable_source(slot - left_slots) : std::nullopt;
}

double PhysicalHashJoin::probe_cost(double rows, double stopped_rows) {
    const double stopped = std::max(0.0, stopped_rows);
    return (rows - stopped) * kProbeRowCost + stopped * kStoppedRowCost;
}

double PhysicalHashJoin::spatial_cost(double left_rows, double right_rows) {
    constexpr double kSearchCost = 0.15, kLoadCost = 0.3;
    return left_rows * kSearchCost + right_rows * kLoadCost;
}

bool PhysicalHashJoin::are_filter_keys(const Expr& left, const Expr& right) {
    const auto is_column = [](const Expr& expr) {
        return expr.kind == ExprKind::kColumn || expr.kind == ExprKind::kSlot;
    };
    return is_column(left) && is_column(right) &&
           compare_as_integers(left.type.oid, right.type.oid);
}

}  // namespace aerolith
