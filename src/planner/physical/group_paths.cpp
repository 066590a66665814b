// Paths of aggregation and DISTINCT.
#include <numeric>

#include "planner/logical/comparisons.h"
#include "planner/logical/make.h"
#include "planner/physical/access_path.h"
#include "planner/physical/builder.h"
#include "planner/physical/goal_translation.h"
#include "planner/physical/operator_paths.h"
#include "planner/rules/condition_order.h"

namespace aerolith {
namespace {

constexpr double kExtremesSetupCost = 1;

PhysicalPtr aggregate_node(const LogicalAggregate& op, PhysicalPtr input,
                           const SortOrder& presorted, double rows, PhysicalBuilder& builder) {
    auto node = std::make_unique<PhysicalAggregate>();
    for (const ProjectItem& group : op.groups) {
        node->groups.push_back(builder.resolve(*group.expr, input->columns));
        node->columns.push_back(group.column.id);
    }
    for (const AggregateItem& item : op.aggregates) {
        node->aggregates.push_back(builder.resolve(*item.call, input->columns));
        node->columns.push_back(item.column.id);
    }
    for (const OrderKey& key : presorted)
        node->presorted.push_back(builder.resolve(*key.expr, input->columns));
    node->rows = rows;
    return finish(std::move(node), std::move(input));
}

/// Returns the order whose first row has the result of min() or max(); nullopt for other aggregates.
std::optional<OrderKey> order_of_extreme(const Expr& aggregate) {
    const auto& call = aggregate.get<AggregateCall>();
    const std::string_view name = call.function->signature.name;
    if ((name != "min" && name != "max") || call.function->spec->oid >= kFirstCatalogType ||
        call.filter || aggregate.children.size() != 1)
        return std::nullopt;
    const Expr& argument = *aggregate.children[0];
    if (!is_harmless(argument) || !contains_kind(argument, ExprKind::kColumn)) return std::nullopt;
    return OrderKey{&argument, name == "max", name == "max"};
}

/// Returns whether the operator can be part of a plan more than once.
bool can_be_repeated(const LogicalOp& op) {
    using enum LogicalKind;
    return !contains_operator(op, {kCteScan, kCte, kRecursive});
}

const LogicalLimit& limit_of_one() {
    static const LogicalLimit one = [] {
        LogicalLimit limit;
        limit.limit = make_constant(Value::int8(1));
        return limit;
    }();
    return one;
}

PhysicalPtr append_node(std::vector<PhysicalPtr> inputs, const std::vector<ColumnId>& columns) {
    if (inputs.size() == 1) return std::move(inputs.front());
    auto node = std::make_unique<PhysicalSetOperation>();
    node->all = true;
    node->rows = static_cast<double>(inputs.size());
    node->columns = columns;
    for (PhysicalPtr& input : inputs) {
        node->children.push_back(project_columns(std::move(input), columns));
        std::vector<std::uint32_t>& slots = node->inputs.emplace_back(columns.size());
        std::iota(slots.begin(), slots.end(), 0);
    }
    node->types = node->child().types;
    return finish(std::move(node));
}

/// If all aggregates are min() or max(), they need only the first row in the order of each argument.
void offer_min_max_path(const LogicalAggregate& op, PathSet& set, PathSearch& search) {
    SortOrder orders;
    for (const AggregateItem& item : op.aggregates) {
        const std::optional<OrderKey> key = order_of_extreme(*item.call);
        if (!key) return;
        orders.push_back(*key);
    }
    if (orders.empty() || !is_repeatable(op) || !can_be_repeated(op.child())) return;
    PathProperties path;
    std::vector<const PlanPath*> firsts;
    for (const OrderKey& key : orders) {
        const Expr* not_null = search.keep(make_predicate(ExprKind::kIsNotNull, key.expr->clone()));
        firsts.push_back(
            &first_rows_path(op.child(), {{key}, {not_null}, true, &limit_of_one()}, search));
        path.total_cost += firsts.back()->total_cost;
        path.remote_scans += firsts.back()->remote_scans;
    }
    search.offer(
        set, path.blocked(kExtremesSetupCost), [&op, firsts](PhysicalBuilder& builder, double) {
            std::vector<ColumnId> read = output_columns(op.child());
            std::set<ColumnId> arguments;
            for (const AggregateItem& item : op.aggregates) collect_columns(*item.call, arguments);
            std::erase_if(read, [&](ColumnId id) { return !arguments.contains(id); });
            std::vector<PhysicalPtr> inputs;
            for (const PlanPath* first : firsts) inputs.push_back(first->build(builder, 1));
            return aggregate_node(op, append_node(std::move(inputs), read), {}, 1, builder);
        });
}

/// Returns whether the aggregate reads all of a range of unknown width, although offer_min_max_path()
/// might need only one row.
bool risks_wide_range(const LogicalAggregate& op, const PhysicalNode& input) {
    return op.groups.empty() && input.kind == PlanKind::kScan &&
           is_assumed_narrow(static_cast<const PhysicalScan&>(input).range) &&
           std::ranges::all_of(op.aggregates, [](const AggregateItem& item) {
               return order_of_extreme(*item.call).has_value();
           });
}

/// Returns an order on the grouping keys: the prefix of `wanted` that consists of grouping keys, then the other keys.
/// Any such order lets the first groups be returned early.
SortOrder grouping_order(const SortOrder& wanted, const std::vector<const Expr*>& keys) {
    SortOrder order;
    for (const OrderKey& key : wanted) {
        if (std::ranges::none_of(keys, [&](const Expr* own) { return same_expr(*own, *key.expr); }))
            break;
        order.push_back(key);
    }
    for (const Expr* key : keys) {
        const auto is_same = [&](const OrderKey& known) { return same_expr(*known.expr, *key); };
        if (is_volatile(*key)) break;
        if (std::ranges::none_of(order, is_same)) order.push_back({key});
    }
    return order;
}

PhysicalPtr distinct_node(const LogicalDistinct& op, PhysicalPtr input, bool is_sorted, double rows,
                          PhysicalBuilder& builder) {
    auto node = std::make_unique<PhysicalDistinct>();
    node->keys = builder.resolve_all(op.keys, input->columns);
    node->sorted = is_sorted;
    node->rows = rows;
    return finish(std::move(node), std::move(input));
}

}  // namespace

PathSet aggregate_paths(const LogicalAggregate& op, const PathGoal& goal, PathSearch& search) {
    PathGoal below;
    ConditionList kept;
    SortOrder wanted;
    std::vector<const Expr*> keys;
    if (op.groups.empty() || !op.grouping_sets.empty()) {
        kept = goal.conditions;
    } else if (goal.stops_early || !goal.conditions.empty()) {
        ColumnSources sources(op, search), filtered(op, search);
        for (const ProjectItem& group : op.groups) {
            sources.add(group.column.id, *group.expr);
            if (equality_implies_identity(group.expr->type))
                filtered.add(group.column.id, *group.expr);
            keys.push_back(group.expr.get());
        }
        below.conditions = filtered.translate(goal.conditions, kept);
        wanted = sources.translate(goal.order);
    }
    const PlanPath* all = search.paths(op.child(), below).cheapest();
    const double rows = below.conditions.empty()
                            ? search.rows(op)
                            : std::min(all->rows, search.rows(op, below.conditions));
    PathSet set(goal);
    PathProperties hashed = all->blocked(all->rows * PhysicalAggregate::kRowCost);
    hashed.rows = rows;
    search.offer(set, hashed, [&op, all, rows](PhysicalBuilder& builder, double) {
        PhysicalPtr input = all->build(builder, 1);
        if (risks_wide_range(op, *input)) builder.note_risky_estimate();
        return aggregate_node(op, std::move(input), {}, rows, builder);
    });
    if (op.groups.empty()) offer_min_max_path(op, set, search);

    // When all groups are needed, hashing is as good and can run in parallel.
    if (goal.stops_early && !keys.empty() && !search.is_over_budget()) {
        below.order = grouping_order(wanted, keys);
        below.stops_early = true;
        for (const PlanPath* input : search.paths(op.child(), below)) {
            if (input->sorted_keys == 0) continue;
            SortOrder presorted = below.order;
            presorted.resize(input->sorted_keys);
            std::vector<const Expr*> sorted_keys;
            for (const OrderKey& key : presorted) sorted_keys.push_back(key.expr);
            PathProperties path = input->plus(input->rows * 2 * PhysicalAggregate::kRowCost);
            path.rows = rows;
            path.startup_cost = path.cost_at(1 / search.estimator.groups(sorted_keys, input->rows));
            path.sorted_keys = common_prefix(wanted, presorted);
            search.offer(set, path, [&op, input, presorted, rows](PhysicalBuilder& b, double f) {
                return aggregate_node(op, input->build(b, f), presorted, rows, b);
            });
        }
    }
    return filtered_paths(std::move(set), kept, goal, search);
}

PathSet distinct_paths(const LogicalDistinct& op, const PathGoal& goal, PathSearch& search) {
    ColumnSources sources(op, search);
    sources.add_plain_columns(op.keys);
    ConditionList kept;
    PathGoal below{.conditions = sources.translate(goal.conditions, kept),
                   .stops_early = goal.stops_early};
    const double rows = search.rows(op, below.conditions);
    PathSet set(goal);
    const auto offer = [&](const PlanPath* input, bool is_sorted, std::size_t sorted_keys) {
        PathProperties path = input->plus(input->rows * PhysicalDistinct::row_cost(is_sorted));
        path.rows = std::min(rows, input->rows);
        path.sorted_keys = sorted_keys;
        search.offer(set, path, [&op, input, is_sorted, path](PhysicalBuilder& builder, double f) {
            return distinct_node(op, input->build(builder, f), is_sorted, path.rows, builder);
        });
    };
    if (op.first_of_sorted && op.child().kind == LogicalKind::kSort) {
        below.order = goal.order;
        for (const PlanPath* input : search.paths(op.child(), below))
            offer(input, true, input->sorted_keys);
        return filtered_paths(std::move(set), kept, goal, search);
    }
    below.order = grouping_order(goal.order, condition_list(op.keys));
    const std::size_t wanted_keys = common_prefix(goal.order, below.order);
    const bool has_all_keys =
        std::ranges::none_of(op.keys, [](const ExprPtr& key) { return is_volatile(*key); });
    bool is_partly_sorted = false;
    for (const PlanPath* input : search.paths(op.child(), below)) {
        const bool is_sorted = has_all_keys && input->sorted_keys == below.order.size();
        // A hash table that does not fit into memory changes the order.
        offer(input, is_sorted, is_sorted ? wanted_keys : 0);
        is_partly_sorted |= !is_sorted && input->sorted_keys > 0;
    }
    if (is_partly_sorted && has_all_keys && goal.stops_early && wanted_keys > 0)
        for (const PlanPath* input : sorted_paths(op.child(), below, search))
            offer(input, true, wanted_keys);
    return filtered_paths(std::move(set), kept, goal, search);
}

}  // namespace aerolith
