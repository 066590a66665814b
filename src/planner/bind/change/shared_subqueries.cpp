#include "planner/bind/change/shared_subqueries.h"

#include "planner/bind/context/bind_context.h"

namespace aerolith {
namespace {

/// Returns the columns that the subquery yields, or nullopt if its node does not show their types.
std::optional<std::vector<OutputColumn>> typed_columns(const Expr& subquery) {
    const auto& call = subquery.get<SubqueryCall>();
    std::vector<OutputColumn> columns;
    if (call.kind == SubqueryKind::kExists) return columns;
    for (ColumnId id : call.columns) {
        std::optional<Type> type;
        if (call.kind == SubqueryKind::kScalar && call.columns.size() == 1) type = subquery.type;
        if (call.comparison)
            walk(*call.comparison, [&](const Expr& node) {
                if (node.kind == ExprKind::kColumn && node.column() == id) type = node.type;
            });
        if (!type) return std::nullopt;
        columns.push_back({id, "", *type});
    }
    return columns;
}

}  // namespace

void SharedSubqueries::share(LogicalOp& change) {
    for (LogicalOp* op = &change; op->kind != LogicalKind::kScan; op = &op->child())
        for_each_expr(*op, [&](ExprPtr& expr) {
            rewrite(expr, [&](ExprPtr& node) {
                if (node->kind == ExprKind::kSubquery && node->location >= 0) share(*node);
            });
        });
}

void SharedSubqueries::share(Expr& subquery) {
    auto& call = subquery.get<SubqueryCall>();
    if (is_repeatable(*call.plan) || !free_columns(*call.plan).empty()) return;
    std::optional<std::vector<OutputColumn>> columns = typed_columns(subquery);
    if (!columns) return;
    std::unique_ptr<LogicalCte>& definition = by_location_[subquery.location];
    if (!definition) {
        definition = std::make_unique<LogicalCte>();
        definition->cte = context_.ctes.new_id();
        definition->name = "subquery";
        definition->materialized = true;
        for (const OutputColumn& column : *columns) definition->columns.push_back(column.id);
        definition->children.push_back(call.plan->clone());
    }
    auto scan = std::make_shared<LogicalCteScan>();
    scan->cte = definition->cte;
    scan->alias = definition->name;
    scan->columns = std::move(*columns);
    call.plan = std::move(scan);
}

LogicalPtr SharedSubqueries::around(LogicalPtr plan) && {
    for (auto& [location, definition] : by_location_) {
        definition->children.push_back(std::move(plan));
        plan = std::move(definition);
    }
    return plan;
}

}  // namespace aerolith
