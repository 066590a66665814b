#include "planner/logical/comparisons.h"
#include "planner/physical/builder.h"
#include "planner/physical/goal_translation.h"
#include "planner/physical/operator_paths.h"

namespace aerolith {
namespace {

using Arms = std::vector<const PlanPath*>;

PhysicalPtr set_operation_node(const LogicalSetOperation& op, const Arms& arms, double rows,
                               double fraction, PhysicalBuilder& builder) {
    auto node = std::make_unique<PhysicalSetOperation>();
    node->op = op.op;
    node->all = op.all;
    node->changes_data = changes_data(op);
    add_columns(op.columns, *node);
    node->rows = rows;
    for (std::size_t i = 0; i < arms.size(); ++i) {
        PhysicalPtr child = arms[i]->build(builder, op.is_append() ? fraction : 1);
        std::vector<std::uint32_t>& slots = node->inputs.emplace_back();
        for (ColumnId id : op.inputs[i]) slots.push_back(slot_of(child->columns, id));
        node->children.push_back(std::move(child));
    }
    return finish(std::move(node));
}

void offer_arms(const LogicalSetOperation& op, Arms arms, PathSet& set, PathSearch& search) {
    const bool is_union = op.op == LogicalSetOperation::Op::kUnion;
    PathProperties path{.rows = is_union ? 0 : arms.front()->rows};
    for (const PlanPath* arm : arms) {
        if (is_union) path.rows += arm->rows;
        path.total_cost += arm->total_cost;
        path.remote_scans += arm->remote_scans;
        path.is_parameterized |= arm->is_parameterized;
    }
    path.startup_cost = is_union ? arms.front()->startup_cost : path.total_cost;
    search.offer(set, path, [&op, arms, rows = path.rows](PhysicalBuilder& builder, double f) {
        return set_operation_node(op, arms, rows, f, builder);
    });
}

/// Returns the order and the conditions of the goal in terms of one arm.
PathGoal goal_of_arm(const LogicalSetOperation& op, std::size_t arm, const PathGoal& goal,
                     ConditionList& kept, PathSearch& search) {
    ColumnSources sources(op, search);
    for (std::size_t i = 0; i < op.columns.size(); ++i)
        if (op.is_append() || has_one_form(op.columns[i].type))
            sources.add(op.columns[i].id,
                        *search.keep(make_column(op.inputs[arm][i], op.columns[i].type)));
    kept.clear();
    return {.order = sources.translate(goal.order),
            .conditions = sources.translate(goal.conditions, kept)};
}

}  // namespace

PathSet set_operation_paths(const LogicalSetOperation& op, const PathGoal& goal,
                            PathSearch& search) {
    // The first rows of UNION ALL are among the first rows of its arms. The parent sorts those.
    bool limits_arms = goal.limit_follows_order && op.is_append() && is_repeatable(op);
    Arms whole, limited;
    ConditionList kept;
    for (std::size_t i = 0; i < op.children.size(); ++i) {
        PathGoal below = limits_arms || !goal.conditions.empty()
                             ? goal_of_arm(op, i, goal, kept, search)
                             : PathGoal();
        whole.push_back(search.paths(op.child(i), {.conditions = below.conditions}).cheapest());
        limits_arms &= kept.empty() && below.order.size() == goal.order.size();
        if (!limits_arms) continue;
        below.stops_early = true;
        below.limit = goal.limit;
        const PlanPath& first = first_rows_path(op.child(i), below, search);
        limited.push_back(first.total_cost < whole.back()->total_cost ? &first : whole.back());
    }
    PathSet set(goal);
    if (limits_arms && limited != whole)
        offer_arms(op, std::move(limited), set, search);
    else
        offer_arms(op, std::move(whole), set, search);
    return filtered_paths(std::move(set), kept, goal, search);
}

}  // namespace aerolith
