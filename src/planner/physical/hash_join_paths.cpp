#include "planner/physical/builder.h"
#include "planner/physical/join_inputs.h"

namespace aerolith {
namespace {

bool is_filter_key(const EquiCondition& equi) {
    return PhysicalHashJoin::are_filter_keys(*equi.left, *equi.right);
}

/// Returns the share of the right side that remains when the keys of the left side filter it, or 1
/// if they cannot or it is not worth keeping the left side. An inner join has its smaller side right.
double partner_share(const JoinInputs& join, const PhysicalNode& left, const PhysicalNode& right) {
    constexpr double kMaxShare = 0.25;
    const JoinKind kind = join.op.join;
    if (kind != JoinKind::kSemi && kind != JoinKind::kAnti && kind != JoinKind::kLeft) return 1;
    double share = 1;
    for (const EquiCondition& equi : join.equalities) {
        if (!is_filter_key(equi)) continue;
        const std::optional<ScanSlot> source =
            right.filterable_source(slot_of(right.columns, equi.right->column()));
        // Filters do not travel to other nodes.
        if (source && !may_be_away(*source->scan->table))
            share = std::min(share,
                             left.rows / join.search.estimator.distinct(*equi.right, right.rows));
    }
    return share <= kMaxShare && left.rows < right.rows ? share : 1;
}

/// For a side whose rows are copied.
PhysicalPtr without_unneeded(PhysicalPtr side, const LogicalJoin& op) {
    if (!op.needed) return side;
    std::vector<ColumnId> kept = side->columns;
    std::erase_if(kept, [&](ColumnId id) { return !op.needed->contains(id); });
    return project_columns(std::move(side), kept);
}

PhysicalPtr hash_join_node(const JoinInputs& inputs, PhysicalPtr left, PhysicalPtr right,
                           double rows, PhysicalBuilder& builder) {
    const LogicalJoin& op = inputs.op;
    auto join = std::make_unique<PhysicalHashJoin>();
    join->right_share = partner_share(inputs, *left, *right);
    join->left_first = join->right_share < 1;
    right = without_unneeded(std::move(right), op);
    if (join->left_first) left = without_unneeded(std::move(left), op);
    join->join = op.join;
    const std::vector<ColumnId> both = both_sides(*left, *right);
    for (const ExprPtr& condition : op.conditions) {
        const EquiCondition equi = equi_condition(*condition, inputs.columns[0], inputs.columns[1]);
        if (equi.left) {
            join->left_keys.push_back(builder.resolve(*equi.left, left->columns));
            join->right_keys.push_back(builder.resolve(*equi.right, right->columns));
            join->key_types.push_back(equi.type);
        } else {
            join->conditions.push_back(builder.resolve(*condition, both));
        }
    }
    join->rows = rows;
    return finish(std::move(join), std::move(left), std::move(right));
}

}  // namespace

void offer_hash_join(const JoinInputs& join, PathSet& set) {
    const LogicalJoin& op = join.op;
    const PlanPath* right = &join.cheapest(1);
    const bool is_filtered = (op.join == JoinKind::kInner || op.join == JoinKind::kSemi) &&
                             std::ranges::any_of(join.equalities, is_filter_key);
    const double build = right->total_cost + right->rows * PhysicalHashJoin::kBuildRowCost +
                         (join.search.methods.hash_join ? 0 : kDisabledCost);
    for (const PlanPath* left : join.paths(0, {}, join.goal.stops_early)) {
        const double stopped = is_filtered ? left->rows - join.rows : 0;
        PathProperties path = left->plus(build + PhysicalHashJoin::probe_cost(left->rows, stopped) +
                                         join.rows * PhysicalJoin::kPairCost);
        path.rows = join.rows;
        path.startup_cost += build;
        path.is_parameterized |= right->is_parameterized;
        path.remote_scans += right->remote_scans;
        path.is_key_lookup = false;
        join.search.offer(set, path,
                          [&op, &search = join.search, left, right, rows = join.rows](
                              PhysicalBuilder& builder, double fraction) {
                              PhysicalPtr probe = left->build(builder, fraction);
                              PhysicalPtr table = right->build(builder, 1);
                              const PathGoal no_goal;
                              return hash_join_node({op, no_goal, search}, std::move(probe),
                                                    std::move(table), rows, builder);
                          });
    }
}

}  // namespace aerolith
