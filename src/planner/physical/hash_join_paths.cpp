#include "planner/physical/builder.h"
#include "planner/physical/division.h"
#include "planner/physical/join_inputs.h"

namespace aerolith {
namespace {

bool is_filter_key(const EquiCondition& equi) {
    return PhysicalHashJoin::are_filter_keys(*equi.left, *equi.right);
}

/// Predicts PhysicalNode::filterable_source() for a side that is not built yet.
bool reaches_scan(const LogicalOp& op, ColumnId column) {
    const auto through = [&](const std::vector<ProjectItem>& items) {
        return std::ranges::any_of(items, [&](const ProjectItem& item) {
            return item.column.id == column && item.expr->kind == ExprKind::kColumn &&
                   reaches_scan(op.child(), item.expr->column());
        });
    };
    switch (op.kind) {
        case LogicalKind::kScan: {
            const auto& scan = static_cast<const LogicalScan&>(op);
            return std::ranges::count(scan.columns, column, &ScanColumn::id) > 0;
        }
        case LogicalKind::kFilter:
            return reaches_scan(op.child(), column);
        case LogicalKind::kProject:
            return through(static_cast<const LogicalProject&>(op).items);
        case LogicalKind::kAggregate:
            return through(static_cast<const LogicalAggregate&>(op).groups);
        case LogicalKind::kJoin:
            return reaches_scan(op.child(0), column) ||
                   (static_cast<const LogicalJoin&>(op).join == JoinKind::kInner &&
                    reaches_scan(op.child(1), column));
        default:
            return false;
    }
}

/// Returns the fraction of the right side that remains when the left side's keys filter it. Returns 1 if they cannot,
/// or if buffering the left side does not pay. An inner join already has its smaller side on the right.
double matching_fraction(const JoinInputs& join, double left_rows, double right_rows,
                         const std::function<bool(ColumnId)>& is_filterable) {
    constexpr double kMaxShare = 0.25;
    const JoinKind kind = join.op.join;
    if (kind != JoinKind::kSemi && kind != JoinKind::kAnti && kind != JoinKind::kLeft) return 1;
    double share = 1;
    for (const EquiCondition& equi : join.equalities)
        if (is_filter_key(equi) && is_filterable(equi.right->column()))
            share = std::min(share,
                             left_rows / join.search.estimator.distinct(*equi.right, right_rows));
    return share <= kMaxShare && left_rows < right_rows ? share : 1;
}

/// Returns the cost that a spatial join adds to that of a hash join. It reads the left rows again for each part of the right
/// side that fits in memory.
double spatial_join_cost(const JoinInputs& join, double left_rows, double right_rows) {
    constexpr double kBytesPerRow = 400;
    EvalContext& eval = join.search.methods.eval;
    const double memory =
        number_setting(eval, "work_mem") * number_setting(eval, "hash_mem_multiplier");
    const double passes = std::max(1.0, right_rows * kBytesPerRow / std::max(memory, 1.0));
    return PhysicalHashJoin::spatial_cost(left_rows * passes, right_rows);
}

/// Projects away the unneeded columns of a side whose rows are buffered.
PhysicalPtr without_unneeded(PhysicalPtr side, const LogicalJoin& op) {
    if (!op.needed) return side;
    std::vector<ColumnId> kept = side->columns;
    std::erase_if(kept, [&](ColumnId id) { return !op.needed->contains(id); });
    return project_columns(std::move(side), kept);
}

PhysicalPtr hash_join_node(const JoinInputs& inputs, PhysicalPtr left, PhysicalPtr right,
                           double rows, bool drops_unneeded, PhysicalBuilder& builder) {
    const LogicalJoin& op = inputs.op;
    auto join = std::make_unique<PhysicalHashJoin>();
    join->right_fraction = matching_fraction(inputs, left->rows, right->rows, [&](ColumnId key) {
        return right->filterable_source(slot_of(right->columns, key)).has_value();
    });
    join->left_first = join->right_fraction < 1;
    if (drops_unneeded) right = without_unneeded(std::move(right), op);
    if (drops_unneeded && join->left_first) left = without_unneeded(std::move(left), op);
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
    join->spatial = inputs.spatial;
    join->rows = rows;
    return finish(std::move(join), std::move(left), std::move(right));
}

}  // namespace

PhysicalPtr plain_hash_join(const LogicalJoin& op, PhysicalPtr left, PhysicalPtr right, bool swaps,
                            PathSearch& search, PhysicalBuilder& builder) {
    const PathGoal no_goal;
    JoinInputs inputs(op, no_goal, search);
    if (swaps) {
        std::swap(left, right);
        std::swap(inputs.columns[0], inputs.columns[1]);
    }
    return hash_join_node(inputs, std::move(left), std::move(right), inputs.rows, false, builder);
}

void offer_hash_join(const JoinInputs& join, PathSet& set) {
    const LogicalJoin& op = join.op;
    const PlanPath* right = &join.cheapest(1);
    const bool is_filtered = (op.join == JoinKind::kInner || op.join == JoinKind::kSemi) &&
                             std::ranges::any_of(join.equalities, is_filter_key);
    for (const PlanPath* left : join.paths(0, {}, join.goal.stops_early)) {
        const double share = matching_fraction(join, left->rows, right->rows, [&](ColumnId key) {
            return reaches_scan(op.child(1), key);
        });
        const double build = right->total_cost +
                             right->rows * share * PhysicalHashJoin::kBuildRowCost +
                             (join.allows(Hint::kHashJoin) ? 0 : kDisabledCost);
        const double stopped = is_filtered ? left->rows - join.rows : 0;
        PathProperties path =
            left->plus(build + PhysicalHashJoin::probe_cost(left->rows, stopped) +
                       join.rows * PhysicalJoin::kPairCost +
                       (join.spatial ? spatial_join_cost(join, left->rows, right->rows) : 0));
        path.rows = join.rows;
        path.startup_cost = (share < 1 ? left->total_cost : left->startup_cost) + build;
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
                                                    std::move(table), rows, true, builder);
                          });
    }
}

}  // namespace aerolith
