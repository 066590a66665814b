#include "planner/physical/goal_translation.h"
#include "planner/physical/join_inputs.h"
#include "planner/physical/operator_paths.h"

namespace aerolith {
namespace {

/// Returns whether a condition on the join's result can be applied to the rows of the side instead.
bool can_filter_side(const LogicalJoin& op, std::size_t side) {
    if (op.join == JoinKind::kFull || (side == 1 && op.lateral)) return false;
    return op.join == JoinKind::kInner || (side == 1) == (op.join == JoinKind::kRight);
}

/// Replaces the columns that `input` computes without reading rows, as in FROM items, (SELECT $1 AS origin) q. The
/// result still reads `input` if it needs others.
OrderKey with_fixed_values(const OrderKey& key, const LogicalOp& input, PathSearch& search) {
    if (input.kind != LogicalKind::kProject) return key;
    ColumnSources sources(input, search);
    for (const ProjectItem& item : input.as<LogicalProject>().items)
        sources.add(item.column.id, *item.expr);
    const SortOrder translated = sources.translate(SortOrder{key});
    if (translated.empty()) return key;
    const OrderKey below = with_fixed_values(translated[0], input.child(), search);
    return reads_any_of(*below.expr, output_column_set(input.child())) ? key : below;
}

void apply_join_hints(const PlanHints& hints, JoinInputs& join) {
    const RelationNames left = relation_names(join.op.child(0)),
                        right = relation_names(join.op.child(1)), both = united(left, right);
    if (both == left || both == right) return;
    if (const Hint* hint = hints.find(Hint::Kind::kJoin, both)) {
        join.methods = hint->methods;
        join.has_method_hint = true;
    }
    if (const Hint* hint = hints.find(Hint::Kind::kMemoize, both))
        join.memoizes = hint->allows(Hint::kMemoize);
    if (const JoinTree* order = hints.find_order(both); order && order->is_directed) {
        if (order->sides[0].relations == left) join.outer_side = 0;
        if (order->sides[0].relations == right) join.outer_side = 1;
    }
}

}  // namespace

JoinInputs::JoinInputs(const LogicalJoin& op, const PathGoal& goal, PathSearch& search)
    : op(op),
      goal(goal),
      search(search),
      columns{output_column_set(op.child(0)), output_column_set(op.child(1))} {
    methods = (search.methods.nested_loop ? Hint::kNestLoop : 0U) |
              (search.methods.hash_join ? Hint::kHashJoin : 0U) |
              (search.methods.merge_join ? Hint::kMergeJoin : 0U);
    if (const PlanHints* hints = search.estimator.hints()) apply_join_hints(*hints, *this);
    ConditionList applied;
    for (const Expr* condition : goal.conditions) {
        const std::size_t side = reads_any_of(*condition, columns[1]);
        if (!can_filter_side(op, side) || (side == 1 && reads_any_of(*condition, columns[0]))) {
            kept.push_back(condition);
            continue;
        }
        conditions[side].push_back(condition);
        applied.push_back(condition);
    }
    for (const ExprPtr& condition : op.conditions)
        if (const EquiCondition equi = equi_condition(*condition, columns[0], columns[1]);
            equi.left)
            equalities.push_back(equi);
    if (equalities.empty()) spatial = spatial_condition(op.conditions, columns[0], columns[1]);
    rows = search.rows(op, applied);
}

const PathSet& JoinInputs::paths(std::size_t side, SortOrder order, bool stops_early) const {
    return search.paths(op.child(side), {std::move(order), conditions[side], stops_early});
}

SortOrder JoinInputs::order_of(std::size_t side) const {
    SortOrder order;
    for (OrderKey key : goal.order) {
        // In the result of an inner or semi join, the two sides of an equality have the same value.
        for (const EquiCondition& equi : equalities) {
            const Expr *own = side == 0 ? equi.left : equi.right,
                       *other = side == 0 ? equi.right : equi.left;
            if ((op.join == JoinKind::kInner || (op.join == JoinKind::kSemi && side == 1)) &&
                same_expr(*other, *key.expr))
                key.expr = own;
        }
        if (key.precision == OrderKey::Precision::kRelaxed && op.join == JoinKind::kInner)
            key = with_fixed_values(key, op.child(1 - side), search);
        if (reads_any_of(*key.expr, columns[1 - side])) break;
        order.push_back(key);
    }
    return order;
}

PathSet join_paths(const LogicalJoin& op, const PathGoal& goal, PathSearch& search) {
    const JoinInputs join(op, goal, search);
    const bool can_loop = op.join != JoinKind::kRight && op.join != JoinKind::kFull;
    PathSet set(goal);
    // A hash join without keys compares all pairs.
    const bool is_demanded = join.has_method_hint && join.methods == Hint::kHashJoin;
    if (!op.lateral && (!join.equalities.empty() || join.spatial || !can_loop || is_demanded))
        offer_hash_join(join, set);
    if (!op.lateral && can_loop && join.allows(Hint::kMergeJoin)) offer_merge_joins(join, set);
    if (op.join != JoinKind::kFull) offer_nested_loops(join, set);
    return filtered_paths(std::move(set), join.kept, goal, search);
}

}  // namespace aerolith
