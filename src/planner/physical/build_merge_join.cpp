#include "planner/physical/builder.h"
#include "planner/physical/join_shape.h"
#include "planner/physical/partition.h"
#include "planner/physical/scan_costs.h"

namespace aerolith {
namespace {

/// Of writing a row of a join to a partition and reading it again.
constexpr double kSpilledRowCost = 0.15;
/// A merge reads whole chunks, however few rows are wanted.
constexpr double kMergeStartupCost = 20;

bool ascends_by(std::span<const WantedOrder::Key> order, ColumnId column) {
    return !order.empty() && order[0].column == column && !order[0].descending;
}

ExprPtr bound_parameter(std::uint32_t parameter, Type type) {
    auto bound = std::make_unique<Expr>(ExprKind::kParameter, type);
    bound->payload = ParameterRef{parameter};
    return bound;
}

std::uint32_t key_slot(const PhysicalNode& side, ColumnId column) {
    return static_cast<std::uint32_t>(std::ranges::find(side.columns, column) -
                                      side.columns.begin());
}

}  // namespace

PhysicalBuilder::Built PhysicalBuilder::scan_in_order(const LogicalOp& op, ColumnId column) {
    const LogicalOp& source = op.kind == LogicalKind::kFilter ? op.child() : op;
    if (source.kind != LogicalKind::kScan) return {};
    bool has_subquery = false;
    for_each_expr(
        op, [&](const Expr& each) { has_subquery |= contains_kind(each, ExprKind::kSubquery); });
    if (has_subquery || !is_repeatable(op)) return {};
    Built built = build(op, {{{column}}});
    const auto& scan = static_cast<const PhysicalScan&>(*built.node);
    if (!ascends_by(built.order, column) || scan.search || scan.unique_lookup ||
        scan.range.next_is_null || may_be_away(*scan.table))
        return {};
    return built;
}

/// It is looked for where a hash table would not fit and no other node could take partitions, and where
/// it spares a sort. Elsewhere runtime filters make the hash join as fast.
std::optional<PhysicalBuilder::Built> PhysicalBuilder::merge_join(const LogicalJoin& op,
                                                                  Built& left,
                                                                  const PhysicalNode& right,
                                                                  const WantedOrder& wanted,
                                                                  double other_cost) {
    const double rows = estimator_.rows(op);
    const bool spills = right.rows > kVectorSize && methods_.eval.other_nodes() == 0 &&
                        !fits_hash(right.rows, right.types, methods_.eval);
    const std::set<ColumnId> left_ids = id_set(left.node->columns),
                             right_ids = id_set(right.columns);
    for (const ExprPtr& condition : op.conditions) {
        const EquiCondition equi = equi_condition(*condition, left_ids, right_ids);
        if (!equi.left || equi.left->kind != ExprKind::kColumn ||
            equi.right->kind != ExprKind::kColumn ||
            (equi.left->type.oid != equi.right->type.oid && equi.type != type_oid::kInt8))
            continue;
        const ColumnId left_key = equi.left->column(), right_key = equi.right->column();
        // Only an inner join has no NULLs for a key, wherever they would sort.
        const bool is_wanted =
            wanted.keys.size() == 1 && op.join == JoinKind::kInner &&
            (ascends_by(wanted.keys, left_key) || ascends_by(wanted.keys, right_key));
        if (!spills && !is_wanted && methods_.hash_join) continue;
        Built ordered =
            ascends_by(left.order, left_key) ? Built() : scan_in_order(op.child(0), left_key);
        Built& outer = ordered.node ? ordered : left;
        if (!ascends_by(outer.order, left_key)) continue;
        Built inner = scan_in_order(op.child(1), right_key);
        auto* scan = static_cast<PhysicalScan*>(inner.node.get());
        if (!scan || scan->range.low || scan->range.high) continue;

        const double cost = PhysicalMergeJoin::cost_over(*outer.node, *scan);
        const double spared = (spills ? (left.node->rows + right.rows) * kSpilledRowCost : 0) +
                              (is_wanted ? PhysicalSort::cost_of(rows) : 0);
        if (kMergeStartupCost + cost * (is_wanted ? wanted.fraction : 1) >= other_cost + spared)
            continue;

        auto join = std::make_unique<PhysicalMergeJoin>();
        join->join = op.join;
        join->left_key = key_slot(*outer.node, left_key);
        join->right_key = key_slot(*scan, right_key);
        join->key_type = equi.type;
        join->first_key = kFirstCorrelation + next_correlation_++;
        join->last_key = kFirstCorrelation + next_correlation_++;
        scan->range.low = bound_parameter(join->first_key, equi.left->type);
        scan->range.high = bound_parameter(join->last_key, equi.left->type);
        scan->range.next_not_null = true;
        for (const ExprPtr& other : op.conditions)
            if (other != condition)
                join->conditions.push_back(resolve(*other, both_sides(*outer.node, *scan)));
        join->rows = rows;
        return Built{finish(std::move(join), std::move(outer.node), std::move(inner.node)),
                     is_wanted ? wanted.keys : std::vector<WantedOrder::Key>()};
    }
    return std::nullopt;
}

}  // namespace aerolith
