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

bool needs_sharing(const LogicalOp& query) {
    return !is_repeatable(query) && free_columns(query).empty();
}

}  // namespace

void SharedSubqueries::share(LogicalOp& change) {
    int from_item = 0;
    for (LogicalOp* op = &change; op->kind != LogicalKind::kScan; op = &op->child()) {
        for_each_expr(*op, [&](ExprPtr& expr) {
            rewrite(expr, [&](ExprPtr& node) {
                if (node->kind != ExprKind::kSubquery || node->location < 0) return;
                auto& call = node->get<SubqueryCall>();
                if (!needs_sharing(*call.plan)) return;
                if (std::optional<std::vector<OutputColumn>> columns = typed_columns(*node))
                    call.plan = shared_scan(node->location, *call.plan, *std::move(columns));
            });
        });
        if (op->kind == LogicalKind::kJoin && needs_sharing(op->child(1)))
            op->children[1] =
                shared_scan(--from_item, op->child(1), typed_output_columns(op->child(1)));
    }
}

LogicalPtr SharedSubqueries::shared_scan(int key, const LogicalOp& query,
                                         std::vector<OutputColumn> columns) {
    std::unique_ptr<LogicalCte>& definition = definitions_[key];
    if (!definition) {
        definition = std::make_unique<LogicalCte>();
        definition->cte = context_.ctes.new_id();
        definition->name = "subquery";
        definition->materialized = true;
        for (const OutputColumn& column : columns) definition->columns.push_back(column.id);
        definition->children.push_back(query.clone());
    }
    auto scan = std::make_unique<LogicalCteScan>();
    scan->cte = definition->cte;
    scan->alias = definition->name;
    scan->columns = std::move(columns);
    return scan;
}

LogicalPtr SharedSubqueries::around(LogicalPtr plan) && {
    for (auto& [key, definition] : definitions_) {
        definition->children.push_back(std::move(plan));
        plan = std::move(definition);
    }
    return plan;
}

}  // namespace aerolith
