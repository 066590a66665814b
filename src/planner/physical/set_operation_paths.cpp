#include <cmath>

#include "planner/logical/comparisons.h"
#include "planner/physical/builder.h"
#include "planner/physical/goal_translation.h"
#include "planner/physical/key_bounds.h"
#include "planner/physical/operator_paths.h"
#include "planner/physical/path.h"
#include "planner/rules/rule.h"
#include "types/type_info.h"
#include "types/vector.h"

namespace aerolith {
namespace {

/// The values from `low` up to but excluding `high`, and never NULL. One end can be missing.
struct KeyInterval {
    std::size_t arm = 0;
    std::optional<Value> low = {}, high = {};
};

std::optional<KeyInterval> interval_of(const LogicalOp& op, ColumnId id, Type type,
                                       EvalContext& eval) {
    if (op.kind == LogicalKind::kFilter) return interval_of(op.child(), id, type, eval);
    if (op.kind == LogicalKind::kProject) {
        for (const ProjectItem& item : op.as<LogicalProject>().items)
            if (item.column.id == id && item.expr->kind == ExprKind::kColumn)
                return interval_of(op.child(), item.expr->column(), type, eval);
        return std::nullopt;
    }
    const auto* scan = op.try_as<LogicalScan>();
    if (!scan || !scan->partition_condition) return std::nullopt;
    ExprPtr bound = scan->partition_condition->clone();
    fold_expression(bound, eval);
    std::vector<ExprPtr> parts;
    split_conjunction(std::move(bound), parts);
    const ExprPtr key = make_column(id, type);
    KeyInterval interval;
    for (const KeyBound& end :
         key_bounds(scan->columns, condition_list(parts), {.type = type, .expr = key.get()})) {
        if (!end.is_exact || !end.value || !end.value->is_non_null_constant() ||
            end.value->type.oid != type.oid)
            continue;
        if (end.kind == KeyBound::Kind::kLow) interval.low = end.value->value();
        if (end.kind == KeyBound::Kind::kHigh && !end.inclusive) interval.high = end.value->value();
    }
    return interval.low || interval.high ? std::optional(std::move(interval)) : std::nullopt;
}

/// If the inputs of a UNION ALL are range partitions and `key` is their partition key, returns their positions in the
/// order of `key`: all rows of one input then sort before those of the next. Returns nullopt otherwise.
std::optional<std::vector<std::size_t>> partition_order(const LogicalSetOperation& append,
                                                        const OrderKey& key, EvalContext& eval) {
    if (key.expr->kind != ExprKind::kColumn) return std::nullopt;
    const auto column = std::ranges::find(append.columns, key.expr->column(), &OutputColumn::id);
    if (column == append.columns.end()) return std::nullopt;
    std::vector<KeyInterval> intervals;
    for (std::size_t arm = 0; arm < append.children.size(); ++arm) {
        const ColumnId id = append.inputs[arm].begin()[column - append.columns.begin()];
        std::optional<KeyInterval> interval =
            interval_of(append.child(arm), id, column->type, eval);
        if (!interval) return std::nullopt;
        intervals.emplace_back(std::move(*interval)).arm = arm;
    }
    const auto is_less = [compare = type_info(column->type.oid).compare](const Value& a,
                                                                         const Value& b) {
        return compare(a.datum(), b.datum()) < 0;
    };
    std::ranges::sort(intervals, [&](const KeyInterval& a, const KeyInterval& b) {
        return b.low && (!a.low || is_less(*a.low, *b.low));
    });
    std::vector<std::size_t> order;
    for (std::size_t i = 0; i < intervals.size(); ++i) {
        if (i > 0 && (!intervals[i - 1].high || !intervals[i].low ||
                      is_less(*intervals[i].low, *intervals[i - 1].high)))
            return std::nullopt;
        order.push_back(intervals[i].arm);
    }
    if (key.descending) std::ranges::reverse(order);
    return order;
}

using Arms = std::vector<const PlanPath*>;

/// Returns the share of an input that is read. A merge needs its first row in any case.
double arm_fraction(double fraction, double rows) {
    constexpr double kMinRows = 2;
    return std::min(1.0, std::max(fraction, kMinRows / rows));
}

std::unique_ptr<PhysicalSetOperation> set_operation_node(const LogicalSetOperation& op,
                                                         const Arms& arms, double rows,
                                                         double fraction,
                                                         PhysicalBuilder& builder) {
    auto node = std::make_unique<PhysicalSetOperation>();
    node->op = op.op;
    node->all = op.all;
    node->changes_data = changes_data(op);
    add_columns(op.columns, *node);
    node->rows = rows;
    for (std::size_t i = 0; i < arms.size(); ++i) {
        PhysicalPtr child =
            arms[i]->build(builder, op.is_append() ? arm_fraction(fraction, arms[i]->rows) : 1);
        std::vector<std::uint32_t>& slots = node->inputs.emplace_back();
        for (ColumnId id : op.inputs[i]) slots.push_back(slot_of(child->columns, id));
        node->children.push_back(std::move(child));
    }
    return finish(std::move(node));
}

PathProperties combined_properties(const LogicalSetOperation& op, const Arms& arms) {
    const bool is_union = op.op == LogicalSetOperation::Op::kUnion;
    PathProperties path{.rows = is_union ? 0 : arms.front()->rows};
    for (const PlanPath* arm : arms) {
        if (is_union) path.rows += arm->rows;
        path.total_cost += arm->total_cost;
        path.remote_scans += arm->remote_scans;
        path.is_parameterized |= arm->is_parameterized;
    }
    path.startup_cost = is_union ? arms.front()->startup_cost : path.total_cost;
    return path;
}

/// Returns the order and the conditions of the goal in terms of one arm.
PathGoal goal_of_arm(const LogicalSetOperation& op, std::size_t arm, const PathGoal& goal,
                     ConditionList& kept, PathSearch& search) {
    ColumnSources sources(op, search);
    for (std::size_t i = 0; i < op.columns.size(); ++i)
        if (op.is_append() || equality_implies_identity(op.columns[i].type))
            sources.add(op.columns[i].id,
                        *search.keep(make_column(op.inputs[arm][i], op.columns[i].type)));
    kept.clear();
    return {.order = sources.translate(goal.order),
            .conditions = sources.translate(goal.conditions, kept)};
}

PhysicalPtr merge_append_node(const LogicalSetOperation& op, const Arms& arms,
                              const SortOrder& order, double rows, double fraction,
                              PhysicalBuilder& builder) {
    auto node = set_operation_node(op, arms, rows, fraction, builder);
    for (const OrderKey& key : order)
        node->merge_keys.push_back(
            {builder.resolve(*key.expr, node->columns), key.descending, key.nulls_first});
    for (const PlanPath* arm : arms) {
        // An input that sorts has done most of its work before its first row.
        const bool blocks = arm->startup_cost > arm->total_cost / 2;
        node->first_rows.push_back(
            blocks ? UINT64_MAX
                   : static_cast<std::uint64_t>(std::clamp<double>(
                         std::ceil(arm->rows * fraction), 1, static_cast<double>(kVectorSize))));
    }
    return node;
}

/// Reads sorted inputs one after the other, so that a later one may never start.
PhysicalPtr ordered_append_node(const LogicalSetOperation& op, const Arms& arms,
                                const std::vector<std::size_t>& sequence, double rows,
                                double fraction, PhysicalBuilder& builder) {
    const double of_first = fraction * rows / arms[sequence[0]]->rows;
    auto node = set_operation_node(op, arms, rows, std::min(1.0, of_first), builder);
    std::vector<PhysicalPtr> children = std::exchange(node->children, {});
    std::vector<std::vector<std::uint32_t>> inputs = std::exchange(node->inputs, {});
    for (const std::size_t arm : sequence) {
        node->children.push_back(std::move(children[arm]));
        node->inputs.push_back(std::move(inputs[arm]));
    }
    return node;
}

/// Offers a merge of sorted inputs, or their concatenation, if each of them can apply the whole goal.
void offer_merge_append(const LogicalSetOperation& op, const PathGoal& goal, PathSet& set,
                        PathSearch& search) {
    constexpr double kAssumedFraction = 0.001, kMergedRowCost = 0.1;
    const LogicalLimit* limit = goal.limit_follows_order ? goal.limit : nullptr;
    const double rows = search.rows(op, goal.conditions);
    const double fraction = limit ? rows_read_by(*limit, rows) / rows : kAssumedFraction;
    const auto sequence = partition_order(op, goal.order[0], search.methods.eval);
    Arms arms;
    for (std::size_t i = 0; i < op.children.size(); ++i) {
        ConditionList kept;
        PathGoal below = goal_of_arm(op, i, goal, kept, search);
        if (!kept.empty() || below.order.size() < goal.order.size()) return;
        below.stops_early = true;
        below.limit = limit;
        const PathSet paths = sorted_paths(op.child(i), below, search);
        const double own_rows = paths.cheapest()->rows;
        arms.push_back(paths.cheapest(
            arm_fraction(sequence ? fraction * rows / own_rows : fraction, own_rows)));
    }
    PathProperties path = combined_properties(op, arms);
    path.sorted_keys = goal.order.size();
    if (sequence) {
        path.startup_cost = arms[sequence->front()]->startup_cost;
        return search.offer(
            set, path, [&op, arms, sequence, rows = path.rows](PhysicalBuilder& builder, double f) {
                return ordered_append_node(op, arms, *sequence, rows, f, builder);
            });
    }
    path.total_cost += path.rows * kMergedRowCost;
    path.startup_cost = 0;
    for (const PlanPath* arm : arms) path.startup_cost += arm->cost_at(1 / arm->rows);
    search.offer(
        set, path,
        [&op, arms, order = goal.order, rows = path.rows](PhysicalBuilder& builder, double f) {
            return merge_append_node(op, arms, order, rows, f, builder);
        });
}

}  // namespace

PathSet set_operation_paths(const LogicalSetOperation& op, const PathGoal& goal,
                            PathSearch& search) {
    Arms arms;
    ConditionList kept;
    for (std::size_t i = 0; i < op.children.size(); ++i) {
        const PathGoal below =
            goal.conditions.empty() ? PathGoal() : goal_of_arm(op, i, goal, kept, search);
        arms.push_back(search.paths(op.child(i), {.conditions = below.conditions}).cheapest());
    }
    PathSet set(goal);
    const PathProperties path = combined_properties(op, arms);
    search.offer(set, path,
                 [&op, arms, rows = path.rows](PhysicalBuilder& builder, double f) -> PhysicalPtr {
                     return set_operation_node(op, arms, rows, f, builder);
                 });
    if (op.is_append() && goal.stops_early && !goal.order.empty() && is_repeatable(op))
        offer_merge_append(op, goal, set, search);
    return filtered_paths(std::move(set), kept, goal, search);
}

}  // namespace aerolith
