#include <cmath>

#include "catalog/index_methods.h"
#include "planner/logical/comparisons.h"
#include "planner/physical/builder.h"
#include "planner/physical/join_shape.h"
#include "planner/physical/row_search.h"
#include "planner/physical/scan_costs.h"
#include "types/type_info.h"
#include "types/vector.h"

namespace aerolith {
namespace {

/// Asking another node for a row, as a small call between nodes takes.
constexpr double kAwayCost = 180;
/// The same for one of many that are asked for together.
constexpr double kAwayRowCost = 3;
/// Of asking two rows what an inverted index could answer.
constexpr double kSearchedPairCost = 0.2;

/// Whether it is a scan of such a table, perhaps with conditions.
bool has_inverted_index(const LogicalOp& op) {
    if (op.kind == LogicalKind::kFilter) return has_inverted_index(op.child());
    return op.kind == LogicalKind::kScan &&
           std::ranges::count(static_cast<const LogicalScan&>(op).table->indexes,
                              IndexKind::kInverted, kind_of) > 0;
}

/// The equalities of a join that runtime filters can serve.
std::vector<EquiCondition> filter_keys(const LogicalJoin& op, const PhysicalNode& left,
                                       const PhysicalNode& right) {
    const std::set<ColumnId> left_ids = id_set(left.columns), right_ids = id_set(right.columns);
    std::vector<EquiCondition> keys;
    for (const ExprPtr& condition : op.conditions) {
        const EquiCondition equi = equi_condition(*condition, left_ids, right_ids);
        if (equi.left && PhysicalHashJoin::are_filter_keys(*equi.left, *equi.right))
            keys.push_back(equi);
    }
    return keys;
}

double hash_join_cost(const LogicalJoin& op, const PhysicalNode& left, const PhysicalNode& right,
                      double right_share, double rows) {
    const bool is_filtered = (op.join == JoinKind::kInner || op.join == JoinKind::kSemi) &&
                             !filter_keys(op, left, right).empty();
    return PhysicalHashJoin::build_cost(right, right_share) +
           PhysicalHashJoin::probe_cost(left, is_filtered ? left.rows - rows : 0);
}

/// The share of the right side that is left when the keys of the left one filter it; 1: they cannot,
/// or it is not worth keeping the left side for it. An inner join has its smaller side right.
double partner_share(const LogicalJoin& op, const PhysicalNode& left, const PhysicalNode& right,
                     const Estimator& estimator) {
    constexpr double kMostShare = 0.25;
    if (op.join != JoinKind::kSemi && op.join != JoinKind::kAnti && op.join != JoinKind::kLeft)
        return 1;
    double share = 1;
    for (const EquiCondition& equi : filter_keys(op, left, right)) {
        const auto slot = std::ranges::find(right.columns, equi.right->column());
        const std::optional<ScanSlot> source =
            right.filterable_source(static_cast<std::uint32_t>(slot - right.columns.begin()));
        // Filters do not travel to other nodes.
        if (source && !may_be_away(*source->scan->table))
            share = std::min(share, left.rows / estimator.distinct(*equi.right, right.rows));
    }
    return share <= kMostShare && left.rows < right.rows ? share : 1;
}

/// Of a side whose rows are copied.
PhysicalPtr without_unneeded(PhysicalPtr side, const LogicalJoin& op) {
    if (!op.needed) return side;
    std::vector<ColumnId> kept = side->columns;
    std::erase_if(kept, [&](ColumnId id) { return !op.needed->contains(id); });
    return project_columns(std::move(side), kept);
}

}  // namespace

PhysicalBuilder::Built PhysicalBuilder::build_join(const LogicalJoin& op,
                                                   const WantedOrder& wanted) {
    std::set<ColumnId> left_ids = id_set(output_columns(op.child(0))),
                       right_ids = id_set(output_columns(op.child(1)));
    std::size_t equi = 0;
    for (const ExprPtr& condition : op.conditions)
        equi += equi_condition(*condition, left_ids, right_ids).left != nullptr;
    const bool loop_kind = op.join != JoinKind::kRight && op.join != JoinKind::kFull;
    Built left = build(op.child(0), {});
    auto loop_over = [&](Built& outer, const Loop& loop) {
        std::vector<WantedOrder::Key> order = outer.order;
        return Built{nested_loop(op, std::move(outer), loop), std::move(order)};
    };
    const Loop plain{op.join, &op.child(1)};
    if (op.lateral && op.join == JoinKind::kInner && takes_batches(op.child(1)))
        return {filtered(stack_on(std::move(left.node), op.child(1)), op.conditions), {}};
    if (op.lateral) return {nested_loop(op, std::move(left), plain), {}};
    if (equi == 0 && loop_kind) {
        // Only an inverted index finds rows by other conditions than equality.
        const double pairs = left.node->rows * estimator_.rows(op.child(1));
        const double least = left.node->cost + pairs * kSearchedPairCost;
        std::optional<Loop> by_left;
        if (has_inverted_index(op.child(1))) by_left = lookup(op, op.join, op.child(1), *left.node);
        if (by_left && by_left->cost >= least) by_left.reset();
        if (op.join == JoinKind::kInner && has_inverted_index(op.child(0))) {
            Built right = build(op.child(1), {});
            const auto by_right = lookup(op, op.join, op.child(0), *right.node);
            if (by_right && by_right->cost < (by_left ? by_left->cost : least))
                return loop_over(right, *by_right);
        }
        return loop_over(left, by_left ? *by_left : plain);
    }
    Built right = build(op.child(1), {});
    const double share = partner_share(op, *left.node, *right.node, estimator_);
    double hash_cost = hash_join_cost(op, *left.node, *right.node, share, estimator_.rows(op));
    if (!methods_.hash_join) hash_cost += kDisabledCost;
    const bool is_semi = op.join == JoinKind::kSemi && equi == op.conditions.size();
    const bool may_loop = equi > 0 && loop_kind && methods_.nested_loop;
    std::optional<Loop> by_left, by_right;
    if (may_loop) by_left = lookup(op, op.join, op.child(1), *left.node);
    // An inner join's sides may change places; so may a semi join's if each key comes once.
    if (may_loop && (op.join == JoinKind::kInner || is_semi))
        by_right = lookup(op, JoinKind::kInner, op.child(0), *right.node);
    const double least = by_left ? std::min(by_left->cost, hash_cost) : hash_cost;
    if (equi > 0 && loop_kind && methods_.merge_join) {
        const double other_cost = by_right ? std::min(by_right->cost, least) : least;
        if (auto merged = merge_join(op, left, *right.node, wanted, other_cost))
            return *std::move(merged);
    }
    if (by_right && by_right->cost < least) {
        if (is_semi) right = distinct_keys(op, std::move(right));
        return loop_over(right, *by_right);
    }
    if (by_left && by_left->cost < hash_cost) return loop_over(left, *by_left);
    if (may_loop && !methods_.hash_join) return loop_over(left, plain);
    return {hash_join(op, std::move(left), std::move(right), share), {}};
}

/// The right side's rows, one for each value of what they are joined by.
PhysicalBuilder::Built PhysicalBuilder::distinct_keys(const LogicalJoin& op, Built right) {
    const std::set<ColumnId> left_ids = id_set(output_columns(op.child(0))),
                             right_ids = id_set(right.node->columns);
    auto distinct = std::make_unique<PhysicalDistinct>();
    for (const ExprPtr& condition : op.conditions)
        distinct->keys.push_back(
            resolve(*equi_condition(*condition, left_ids, right_ids).right, right.node->columns));
    distinct->rows = right.node->rows;
    return {finish(std::move(distinct), std::move(right.node)), {}};
}

PhysicalPtr PhysicalBuilder::hash_join(const LogicalJoin& op, Built left, Built right,
                                       double right_share) {
    auto join = std::make_unique<PhysicalHashJoin>();
    join->left_first = right_share < 1;
    join->right_share = right_share;
    right.node = without_unneeded(std::move(right.node), op);
    if (join->left_first) left.node = without_unneeded(std::move(left.node), op);
    join->join = op.join;
    std::set<ColumnId> left_ids = id_set(left.node->columns),
                       right_ids = id_set(right.node->columns);
    Slots both = both_sides(*left.node, *right.node);
    for (const ExprPtr& condition : op.conditions) {
        EquiCondition equi = equi_condition(*condition, left_ids, right_ids);
        if (equi.left) {
            join->left_keys.push_back(resolve(*equi.left, left.node->columns));
            join->right_keys.push_back(resolve(*equi.right, right.node->columns));
            join->key_types.push_back(equi.type);
        } else {
            join->conditions.push_back(resolve(*condition, both));
        }
    }
    join->rows = estimator_.rows(op);
    return finish(std::move(join), std::move(left.node), std::move(right.node));
}

/// The inner side runs once per row of the outer one (lateral, or with conditions pushed to its
/// scan), else once.
PhysicalPtr PhysicalBuilder::nested_loop(const LogicalJoin& op, Built left, const Loop& loop) {
    const LogicalOp& inner = *loop.inner;
    const std::vector<ExprPtr>& pushed = loop.pushed;
    auto join = std::make_unique<PhysicalNestedLoopJoin>();
    join->join = loop.kind;
    std::set<ColumnId> outer = free_columns(inner);
    for (const ExprPtr& condition : pushed) collect_columns(*condition, outer);
    PhysicalPtr right;
    join->correlations = correlate(outer, left.node->columns, [&] {
        if (pushed.empty()) {
            right = build(inner, {}).node;
            return;
        }
        const LogicalOp* scan = &inner;
        std::vector<ExprPtr> conditions;

        if (scan->kind == LogicalKind::kFilter) {
            for (const ExprPtr& condition : static_cast<const LogicalFilter&>(*scan).conditions)
                conditions.push_back(condition->clone());
            scan = &scan->child();
        }
        // Behind the scan's own, which may hide rows from them.
        for (const ExprPtr& condition : pushed) conditions.push_back(condition->clone());
        right = build_scan(static_cast<const LogicalScan&>(*scan), std::move(conditions), {}).node;
    });
    Slots both = both_sides(*left.node, *right);
    for (const ExprPtr& condition : op.conditions) {
        bool done = false;
        for (const ExprPtr& other : pushed) done = done || same_expr(*other, *condition);
        if (!done) join->conditions.push_back(resolve(*condition, both));
    }
    join->rows = estimator_.rows(op);
    return finish(std::move(join), std::move(left.node), std::move(right));
}

/// The inner side as an index lookup, once per row of the outer one.
std::optional<PhysicalBuilder::Loop> PhysicalBuilder::lookup(const LogicalJoin& op, JoinKind kind,
                                                             const LogicalOp& inner,
                                                             const PhysicalNode& outer) const {
    const LogicalOp* source = &inner;
    std::vector<ExprPtr> conditions;
    if (source->kind == LogicalKind::kFilter) {
        for (const ExprPtr& condition : static_cast<const LogicalFilter&>(*source).conditions)
            conditions.push_back(condition->clone());
        source = &source->child();
    }
    if (source->kind != LogicalKind::kScan || !methods_.index_scan) return {};
    const auto& scan = static_cast<const LogicalScan&>(*source);
    Loop found{kind, &inner};
    for (const ExprPtr& condition : op.conditions) {
        if (volatility_of(*condition) == Volatility::kVolatile ||
            contains_kind(*condition, ExprKind::kSubquery))
            continue;
        found.pushed.push_back(condition->clone());
        conditions.push_back(condition->clone());
    }
    double rows = estimator_.table_rows(scan);
    double best = -1;
    bool is_unique = false;
    for (const AccessPath& path : access_paths(scan, conditions, estimator_)) {
        if (path.search ? !methods_.bitmap_scan || path.selectivity >= 1
                        : path.range.equal.empty() || path.range.skips_first)
            continue;
        double matches = path.unique_lookup ? 1 : std::max(1.0, rows * path.selectivity);
        double cost = path.search          ? path.search->rows.cost + matches * 2.4
                      : path.unique_lookup ? (path.index ? 4.5 : 2.5)
                                           : 4 + matches * (path.index ? 2.4 : 0.15);
        cost *= cache_miss_factor(rows);
        if (best >= 0 && cost >= best) continue;
        best = cost;
        is_unique = path.unique_lookup;
    }
    if (best < 0) return {};
    found.cost = outer.cost + outer.rows * best;
    if (may_be_away(*scan.table))
        found.cost += is_unique ? outer.rows * kAwayRowCost +
                                      std::ceil(outer.rows / kVectorSize) * 2 * kAwayCost
                                : outer.rows * kAwayCost;
    return found;
}

}  // namespace aerolith
