#include "planner/logical/carry_forward.h"

#include "functions/registry.h"
#include "planner/logical/make.h"

namespace aerolith {

OutputColumn add_window_call(LogicalWindow& window, Oid function, ExprPtr argument,
                             const NewColumn& new_column) {
    const Registry& registry = Registry::instance();
    WindowCall call;
    call.aggregate = registry.aggregate(function);
    for (const WindowFunction& each : registry.all_windows())
        if (each.spec->oid == function) call.function = &each;
    const OutputColumn column =
        new_column(call.aggregate ? Type{call.aggregate->signature.result} : argument->type);
    window.calls.push_back(
        {column, make_expr(ExprKind::kWindow, column.type, expr_list(std::move(argument)), -1,
                           std::move(call))});
    return column;
}

// Each marked row begins a run of rows with the same running count, and is the first row of that run.
std::vector<OutputColumn> carry_forward(LogicalPtr& plan, const WindowSpecification& window,
                                        ExprPtr marker, std::vector<ExprPtr> values,
                                        const NewColumn& new_column) {
    constexpr Oid kCount = 2147, kFirstValue = 3112;
    auto counted = make_above<LogicalWindow>(std::move(plan));
    counted->window = window.clone();
    counted->window.units = WindowSpecification::Units::kRows;
    const OutputColumn run = add_window_call(*counted, kCount, marker->clone(), new_column);
    auto carried = make_above<LogicalWindow>(std::move(counted));
    carried->window.partition = clone_all(window.partition);
    carried->window.partition.push_back(make_column(run));
    carried->window.order.push_back({make_predicate(ExprKind::kIsNull, std::move(marker))});
    carried->window.units = WindowSpecification::Units::kRows;
    std::vector<OutputColumn> columns;
    for (ExprPtr& value : values)
        columns.push_back(add_window_call(*carried, kFirstValue, std::move(value), new_column));
    plan = std::move(carried);
    return columns;
}

}  // namespace aerolith
