// Paths of the operators that need sorted input.
#include <cmath>

#include "functions/function.h"
#include "planner/logical/operators.h"
#include "planner/physical/builder.h"
#include "planner/physical/goal_translation.h"
#include "planner/physical/operator_paths.h"
#include "planner/physical/row_search.h"
#include "planner/physical/vector_paths.h"

namespace aerolith {
namespace {

using Lookahead = std::optional<std::size_t>;

std::optional<std::int64_t> integer_constant(const Expr& expr) {
    if (expr.kind != ExprKind::kConstant || expr.value().is_null()) return std::nullopt;
    if (expr.type.oid == type_oid::kInt4) return expr.value().as<std::int32_t>();
    if (expr.type.oid == type_oid::kInt8) return expr.value().as<std::int64_t>();
    return std::nullopt;
}

Lookahead rows_after(std::optional<std::int64_t> offset, int direction) {
    if (!offset) return std::nullopt;
    return static_cast<std::size_t>(std::max<std::int64_t>(0, *offset * direction));
}

Lookahead frame_lookahead(const WindowSpecification& window) {
    using Kind = WindowFrameBound::Kind;
    if (window.end.kind == Kind::kCurrentRow) return 0;
    if (window.units != WindowSpecification::Units::kRows || !window.end.offset)
        return std::nullopt;
    if (window.end.kind == Kind::kPreceding) return 0;
    return rows_after(integer_constant(*window.end.offset), 1);
}

Lookahead call_lookahead(const Expr& expr, const WindowSpecification& window) {
    const auto& call = expr.get<WindowCall>();
    if (call.aggregate)
        return call.aggregate->spec->oid < kFirstUserOid ? frame_lookahead(window) : std::nullopt;
    switch (const WindowKind kind = call.function->spec->kind) {
        case WindowKind::kRowNumber:
        case WindowKind::kRank:
        case WindowKind::kDenseRank:
            return 0;
        case WindowKind::kPercentRank:
        case WindowKind::kCumeDist:
        case WindowKind::kNtile:
            return std::nullopt;
        case WindowKind::kLag:
        case WindowKind::kLead:
            return rows_after(expr.children.size() > 1 ? integer_constant(*expr.children[1]) : 1,
                              kind == WindowKind::kLead ? 1 : -1);
        case WindowKind::kFirstValue:
        case WindowKind::kLastValue:
        case WindowKind::kNthValue:
            return frame_lookahead(window);
    }
    UNREACHABLE();
}

/// Returns the maximum number of rows after a row's peer group that its window function values can depend on. Returns
/// nullopt if no limit is known, or if computing a value twice could have visible effects.
std::optional<std::size_t> window_lookahead(const LogicalWindow& op) {
    std::size_t rows = 0;
    for (const AggregateItem& item : op.calls) {
        const Lookahead needed = call_lookahead(*item.call, op.window);
        if (!needed) return std::nullopt;
        rows = std::max(rows, *needed);
    }
    return rows;
}

/// The cost of comparing a row with the last of the current top-N rows.
constexpr double kDiscardedRowCost = 0.1;

double sort_cost(double rows, const LogicalLimit* limit) {
    const double all = PhysicalSort::cost_of(rows);
    if (!limit) return all;
    return std::min(all,
                    rows * kDiscardedRowCost + PhysicalSort::cost_of(rows_read_by(*limit, rows)));
}

PhysicalPtr sort_node(PhysicalPtr input, const SortOrder& order, std::size_t presorted_keys,
                      const LogicalLimit* limit, PhysicalBuilder& builder) {
    auto sort = std::make_unique<PhysicalSort>();
    for (const OrderKey& key : order)
        sort->keys.push_back(
            {builder.resolve(*key.expr, input->columns), key.descending, key.nulls_first});
    sort->presorted_keys = presorted_keys;
    if (limit) {
        sort->limit = builder.resolve(*limit->limit, {});
        if (limit->offset) sort->offset = builder.resolve(*limit->offset, {});
    }
    sort = finish(std::move(sort), std::move(input));
    if (presorted_keys == 0) push_down_ranking(*sort);
    return sort;
}

/// Offers to sort only the first rows of an input in relaxed order. Because that input eventually returns all rows, the
/// LIMIT gets all the rows that it asks for, whatever the filters and joins between.
void offer_approximate_sort(const LogicalOp& op, const PathGoal& goal, PathSet& set,
                            PathSearch& search) {
    // A nearest-neighbor search asks for few rows, even if the number is a parameter.
    constexpr double kMaxRowsForUnknownLimit = 1000;
    PathGoal below{.order = {goal.order[0]}, .conditions = goal.conditions, .stops_early = true};
    below.order[0].precision = OrderKey::Precision::kRelaxed;
    const LogicalLimit& limit = *goal.limit;
    const bool is_known =
        limit.limit->is_constant() && (!limit.offset || limit.offset->is_constant());
    for (const PlanPath* input : search.paths(op, below)) {
        if (input->sorted_keys == 0) continue;
        const double read = rows_read_by(
            limit, is_known ? input->rows : std::min(input->rows, kMaxRowsForUnknownLimit));
        const double fraction = std::min(1.0, (read + std::sqrt(read)) / input->rows);
        PathProperties path = input->plus(0);
        path.startup_cost = path.total_cost =
            input->cost_at(fraction) + PhysicalSort::cost_of(read);
        path.sorted_keys = goal.order.size();
        search.offer(
            set, path,
            [input, fraction, order = goal.order, &limit](PhysicalBuilder& builder, double) {
                PhysicalPtr sort =
                    sort_node(input->build(builder, fraction), order, 1, &limit, builder);
                static_cast<PhysicalSort&>(*sort).is_input_relaxed = true;
                return sort;
            });
    }
}

/// Returns the estimated number of distinct values of the first `count` keys.
double groups_of(const SortOrder& order, std::size_t count, double rows, PathSearch& search) {
    std::vector<const Expr*> keys;
    for (const OrderKey& key : std::span(order).first(count)) keys.push_back(key.expr);
    return search.estimator.groups(keys, rows);
}

PhysicalPtr window_node(const LogicalWindow& op, PhysicalPtr input, bool stops_early,
                        PhysicalBuilder& builder) {
    auto node = std::make_unique<PhysicalWindow>();
    if (stops_early) node->lookahead = window_lookahead(op);
    node->window = op.window.clone();
    WindowSpecification::each(
        node->window, [&](ExprPtr& expr) { expr = builder.resolve(*expr, input->columns); });
    for (const AggregateItem& item : op.calls) {
        node->calls.push_back(builder.resolve(*item.call, input->columns));
        node->columns.push_back(item.column.id);
    }
    return finish(std::move(node), std::move(input));
}

/// Returns whether the window operator returns each row as soon as it has read it.
bool only_ranks(const LogicalWindow& op) {
    return std::ranges::all_of(op.calls, [](const AggregateItem& item) {
        const WindowFunction* function = item.call->get<WindowCall>().function;
        return function && function->spec->kind <= WindowKind::kDenseRank;
    });
}

}  // namespace

PathSet sorted_paths(const LogicalOp& op, const PathGoal& goal, PathSearch& search) {
    PathGoal below = goal;
    below.limit_follows_order = goal.limit != nullptr;
    const PathSet& inputs = search.paths(op, below);
    const std::size_t keys = goal.order.size();
    PathSet set(goal);
    for (const PlanPath* input : inputs)
        if (input->sorted_keys == keys && !set.dominates(*input)) set.insert(*input);

    const auto offer_sort = [&](PathProperties path, const PlanPath* input, std::size_t presorted) {
        path.sorted_keys = keys;
        search.offer(set, path,
                     [input, presorted, order = goal.order, limit = goal.limit](
                         PhysicalBuilder& builder, double fraction) {
                         return sort_node(input->build(builder, presorted > 0 ? fraction : 1),
                                          order, presorted, limit, builder);
                     });
    };
    if (const PlanPath* input = inputs.cheapest(); input->sorted_keys < keys)
        offer_sort(input->blocked(sort_cost(input->rows, goal.limit)), input, 0);
    if (goal.limit && keys > 0 && goal.order[0].precision == OrderKey::Precision::kAnyTopRows)
        offer_approximate_sort(op, goal, set, search);
    // When all rows are needed, a full sort is as good and can run in parallel.
    if (!goal.stops_early) return set;
    for (const PlanPath* input : inputs) {
        if (input->sorted_keys == 0 || input->sorted_keys == keys ||
            !search.methods.is_enabled("enable_incremental_sort"))
            continue;
        const double groups = groups_of(goal.order, input->sorted_keys, input->rows, search);
        const double per_group = sort_cost(input->rows / groups, goal.limit);
        PathProperties path = input->plus(groups * per_group);
        path.startup_cost = input->cost_at(1 / groups) + per_group;
        offer_sort(path, input, input->sorted_keys);
    }
    return set;
}

PathSet sort_paths(const LogicalSort& op, const PathGoal& goal, PathSearch& search) {
    PathGoal own{.order = sort_order(op.keys),
                 .conditions = goal.conditions,
                 .stops_early = goal.stops_early,
                 .limit = goal.limit_follows_order ? nullptr : goal.limit};
    if (own.limit && !own.order.empty() && own.order[0].expr->type.oid == type_oid::kFloat8 &&
        reads_nearest_index(op))
        own.order[0].precision = OrderKey::Precision::kAnyTopRows;
    PathSet set(goal);
    for (const PlanPath* input : sorted_paths(op.child(), own, search)) {
        PathProperties path = input->plus(0);
        path.sorted_keys = common_prefix(goal.order, own.order);
        search.offer(set, path, input->build);
    }
    return set;
}

PathSet window_paths(const LogicalWindow& op, const PathGoal& goal, PathSearch& search) {
    PathGoal below{.stops_early = goal.stops_early};
    for (const ExprPtr& key : op.window.partition) below.order.push_back({key.get()});
    std::ranges::copy(sort_order(op.window.order), std::back_inserter(below.order));
    ColumnSources sources(op, search);
    sources.add_plain_columns(op.window.partition);
    ConditionList kept;
    below.conditions = sources.translate(goal.conditions, kept);

    const double row_cost = PhysicalWindow::kValueCost * static_cast<double>(op.calls.size());
    const std::size_t blocking_keys =
        window_lookahead(op) ? below.order.size() : op.window.partition.size();
    PathSet set(goal);
    for (const PlanPath* input : sorted_paths(op.child(), below, search)) {
        const double first_partition =
            only_ranks(op) ? 0 : 1 / groups_of(below.order, blocking_keys, input->rows, search);
        PathProperties path = input->plus(input->rows * row_cost);
        path.startup_cost = path.cost_at(first_partition);
        path.sorted_keys = common_prefix(goal.order, below.order);
        // Allow stopping early even if the parent is expected to read all rows: there may be more than estimated.
        const bool may_stop = goal.stops_early && path.sorted_keys == goal.order.size();
        search.offer(set, path, [=, &op](PhysicalBuilder& builder, double f) {
            return window_node(op, input->build(builder, std::max(f, first_partition)),
                               may_stop || f < 1, builder);
        });
    }
    return filtered_paths(std::move(set), kept, goal, search);
}

}  // namespace aerolith
