// Paths of the operators that pass rows on one by one, and so keep the order of their input.
#include <cmath>

#include "planner/physical/builder.h"
#include "planner/physical/goal_translation.h"
#include "planner/physical/operator_paths.h"

namespace aerolith {
namespace {

/// A plan for the first rows reads everything slowly if the matching rows come late. The planner
/// therefore adds one standard deviation to the rows that a LIMIT reads.
double with_safety_margin(double rows) {
    return rows + std::sqrt(rows);
}

/// Returns nullopt if the count is not a constant. NULL stands for `if_null`.
std::optional<double> constant_count(const ExprPtr& count, double if_null) {
    if (!count || count->is_null_constant()) return if_null;
    if (!count->is_constant()) return std::nullopt;
    return std::max(0.0, static_cast<double>(count->value().as<std::int64_t>()));
}

/// Returns whether a sort decides the order of the operator's rows.
bool ends_in_sort(const LogicalOp& op) {
    if (op.kind == LogicalKind::kProject || op.kind == LogicalKind::kLockRows ||
        op.kind == LogicalKind::kDistinct)
        return ends_in_sort(op.child());
    return op.kind == LogicalKind::kSort;
}

/// Returns the goal without the parts that hold only if every row of the child is returned.
PathGoal without_limit(PathGoal goal) {
    goal.limit = nullptr;
    goal.limit_follows_order = false;
    return goal;
}

PhysicalPtr project_node(const LogicalProject& op, PhysicalPtr input, PhysicalBuilder& builder) {
    auto node = std::make_unique<PhysicalProject>();
    for (const ProjectItem& item : op.items) {
        node->exprs.push_back(builder.resolve(*item.expr, input->columns));
        node->columns.push_back(item.column.id);
    }
    return finish(std::move(node), std::move(input));
}

std::unique_ptr<PhysicalLimit> limit_node(const LogicalLimit& op, PhysicalPtr input,
                                          const PathProperties& path, PhysicalBuilder& builder) {
    auto node = std::make_unique<PhysicalLimit>();
    if (op.limit) node->limit = builder.resolve(*op.limit, {});
    if (op.offset) node->offset = builder.resolve(*op.offset, {});
    node->with_ties = op.with_ties;
    for (const SortKey& key : op.ties)
        node->ties.push_back(builder.resolve(*key.expr, input->columns));
    node->rows = path.rows;
    node->startup_cost = path.startup_cost;
    node->cost = path.total_cost;
    return finish(std::move(node), std::move(input));
}

PathSet with_filter(const PathSet& paths, const ConditionList& conditions, double selectivity,
                    const PathGoal& goal, PathSearch& search) {
    PathSet set(goal);
    for (const PlanPath* input : paths) {
        PathProperties path = input->plus(input->rows * PhysicalFilter::kRowCost);
        path.rows = std::max(1.0, input->rows * selectivity);
        search.offer(set, path, [=](PhysicalBuilder& builder, double fraction) {
            return builder.filtered(input->build(builder, fraction), conditions, path.rows);
        });
    }
    return set;
}

/// The cheapest input of a LIMIT, and the fraction of it that is read.
struct LimitedInput {
    const PlanPath* path;
    double fraction;

    LimitedInput(const LogicalLimit& op, const PathSet& paths) {
        const double rows = paths.cheapest()->rows;
        fraction = std::min(1.0, with_safety_margin(rows_read_by(op, rows)) / rows);
        path = paths.cheapest(fraction);
    }
    PathProperties properties(double rows) const {
        PathProperties limited = path->plus(0);
        limited.rows = std::clamp(rows, 1.0, std::max(1.0, path->rows));
        limited.total_cost = path->cost_at(fraction);
        return limited;
    }
};

}  // namespace

double rows_read_by(const LogicalLimit& limit, double input_rows) {
    const double unknown = input_rows / 10;  // as PostgreSQL assumes
    const double rows = constant_count(limit.limit, input_rows).value_or(unknown) +
                        constant_count(limit.offset, 0).value_or(unknown);
    return std::clamp(rows, 1.0, std::max(1.0, input_rows));
}

PathSet filtered_paths(PathSet paths, const ConditionList& conditions, const PathGoal& goal,
                       PathSearch& search) {
    if (conditions.empty()) return paths;
    return with_filter(paths, conditions, search.estimator.selectivity(conditions), goal, search);
}

PathSet filter_paths(const LogicalFilter& op, const PathGoal& goal, PathSearch& search) {
    const double selectivity = search.estimator.selectivity(op);
    PathGoal below = without_limit(goal);
    ConditionList kept;
    if (op.is_barrier) {
        const std::set<ColumnId> columns = output_column_set(op);
        below.conditions.clear();
        for (const Expr* condition : goal.conditions)
            (is_plain_comparison(*condition, columns) ? below.conditions : kept)
                .push_back(condition);
    }
    PathSet set = with_filter(search.paths(op.child(), below), condition_list(op.conditions),
                              selectivity, goal, search);
    return filtered_paths(std::move(set), kept, goal, search);
}

PathSet project_paths(const LogicalProject& op, const PathGoal& goal, PathSearch& search) {
    PathGoal below = goal;
    ConditionList kept;
    if (!goal.order.empty() || !goal.conditions.empty()) {
        ColumnSources sources(op, search);
        // A volatile value is computed for the same rows, in the same order, whatever the parent needs.
        if (std::ranges::none_of(op.items,
                                 [](const ProjectItem& item) { return is_volatile(*item.expr); }))
            for (const ProjectItem& item : op.items) sources.add(item.column.id, *item.expr);
        below.order = sources.translate(goal.order);
        below.conditions = sources.translate(goal.conditions, kept);
        if (!kept.empty() || (goal.limit_follows_order && below.order.size() < goal.order.size()))
            below = without_limit(std::move(below));
    }
    const auto computed = std::ranges::count_if(
        op.items, [](const ProjectItem& item) { return item.expr->kind != ExprKind::kColumn; });
    const double row_cost = PhysicalProject::kValueCost * static_cast<double>(computed);
    PathSet set(goal);
    for (const PlanPath* input : search.paths(op.child(), below))
        search.offer(set, input->plus(input->rows * row_cost),
                     [&op, input](PhysicalBuilder& builder, double fraction) {
                         return project_node(op, input->build(builder, fraction), builder);
                     });
    return filtered_paths(std::move(set), kept, goal, search);
}

PathSet limit_paths(const LogicalLimit& op, const PathGoal& goal, PathSearch& search) {
    PathGoal below{.stops_early = op.limit || goal.stops_early};
    // Without ORDER BY any rows would do, but users expect the parent's order not to choose them.
    if (ends_in_sort(op.child())) below.order = goal.order;
    if (op.limit && !op.with_ties && is_repeatable(*op.limit) &&
        (!op.offset || is_repeatable(*op.offset)))
        below.limit = &op;
    const LimitedInput input(op, search.paths(op.child(), below));
    const double read = rows_read_by(op, input.path->rows);
    const PathProperties path = input.properties(read - constant_count(op.offset, 0).value_or(0));
    PathSet set(goal);
    search.offer(set, path, [&op, input, path](PhysicalBuilder& builder, double) -> PhysicalPtr {
        return limit_node(op, input.path->build(builder, input.fraction), path, builder);
    });
    return filtered_paths(std::move(set), goal.conditions, goal, search);
}

const PlanPath& first_rows_path(const LogicalOp& op, const PathGoal& goal, PathSearch& search) {
    const LogicalLimit& limit = *goal.limit;
    const LimitedInput input(limit, sorted_paths(op, goal, search));
    const PathProperties path = input.properties(rows_read_by(limit, input.path->rows));
    PathSet set(goal);
    search.offer(set, path, [&limit, input, path](PhysicalBuilder& builder, double) -> PhysicalPtr {
        return limit_node(limit, input.path->build(builder, input.fraction), path, builder);
    });
    return *set.cheapest();
}

PathSet lock_paths(const LogicalLockRows& op, const PathGoal& goal, PathSearch& search) {
    PathSet set(goal);
    // No order is passed on: after a wait, the lock returns a newer version of the row.
    for (const PlanPath* input : search.paths(op.child(), {.stops_early = goal.stops_early}))
        search.offer(set, input->plus(input->rows * PhysicalLockRows::kRowCost),
                     [&op, input](PhysicalBuilder& builder, double fraction) {
                         return builder.lock_rows(op, input->build(builder, fraction));
                     });
    return filtered_paths(std::move(set), goal.conditions, goal, search);
}

PathSet cte_paths(const LogicalCte& op, const PathGoal& goal, PathSearch& search) {
    const double definition = search.cheapest(op.child(0)).total_cost;
    PathSet set(goal);
    for (const PlanPath* body : search.paths(op.child(1), goal)) {
        PathProperties path = body->plus(definition);
        path.startup_cost += definition;
        search.offer(set, path, [&op, body](PhysicalBuilder& builder, double fraction) {
            return builder.with_cte(op, [&] { return body->build(builder, fraction); });
        });
    }
    return set;
}

}  // namespace aerolith
