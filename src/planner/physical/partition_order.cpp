#include "planner/physical/partition_order.h"

#include "planner/logical/comparisons.h"
#include "planner/physical/key_bounds.h"
#include "planner/rules/rule.h"
#include "types/type_info.h"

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
        for (const ProjectItem& item : static_cast<const LogicalProject&>(op).items)
            if (item.column.id == id && item.expr->kind == ExprKind::kColumn)
                return interval_of(op.child(), item.expr->column(), type, eval);
        return std::nullopt;
    }
    const auto* scan =
        op.kind == LogicalKind::kScan ? static_cast<const LogicalScan*>(&op) : nullptr;
    if (!scan || !scan->partition_condition) return std::nullopt;
    ExprPtr bound = scan->partition_condition->clone();
    fold_expression(bound, eval);
    std::vector<ExprPtr> parts;
    split_conjunction(std::move(bound), parts);
    const ExprPtr key = make_column(id, type);
    KeyInterval interval;
    for (const KeyBound& end :
         key_bounds(scan->columns, condition_list(parts), {.type = type, .expr = key.get()})) {
        if (!end.is_exact || !end.value || !end.value->is_constant() ||
            end.value->is_null_constant() || end.value->type.oid != type.oid)
            continue;
        if (end.kind == KeyBound::Kind::kLow) interval.low = end.value->value();
        if (end.kind == KeyBound::Kind::kHigh && !end.inclusive) interval.high = end.value->value();
    }
    return interval.low || interval.high ? std::optional(std::move(interval)) : std::nullopt;
}

}  // namespace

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

}  // namespace aerolith
