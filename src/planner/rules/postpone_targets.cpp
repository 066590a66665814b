#include <map>

#include "planner/rules/rule.h"

/// Moves select-list items that ORDER BY does not read above the sort, if they are volatile or, under a LIMIT,
/// expensive. PostgreSQL does the same:
///   SELECT nextval('s'), a FROM t ORDER BY a          numbers the rows in their order
///   SELECT f(a) FROM t ORDER BY a LIMIT 1             calls f once
namespace aerolith {
namespace {

bool is_costly(const Expr& expr) {
    bool found = false;
    walk(expr, [&](const Expr& node) {
        found = found || node.kind == ExprKind::kSubquery ||
                (node.kind == ExprKind::kFunction && node.call().function->routine);
    });
    return found;
}

/// Collects the columns that an expression and its subqueries read, with their types.
void collect_read(const Expr& expr, std::map<ColumnId, Type>& out);

void collect_read(const LogicalOp& op, std::map<ColumnId, Type>& out) {
    for_each_expr(op, [&](const Expr& expr) { collect_read(expr, out); });
    for (const LogicalPtr& child : op.children) collect_read(*child, out);
}

void collect_read(const Expr& expr, std::map<ColumnId, Type>& out) {
    walk(expr, [&](const Expr& node) {
        if (node.kind == ExprKind::kColumn) out.emplace(node.column(), node.type);
        if (node.kind == ExprKind::kSubquery) collect_read(*node.get<SubqueryCall>().plan, out);
    });
}

void postpone(LogicalPtr& op, bool has_limit) {
    auto& sort = static_cast<LogicalSort&>(*op);
    auto& project = static_cast<LogicalProject&>(sort.child());
    std::set<ColumnId> keys;
    for (const SortKey& key : sort.keys) collect_columns(*key.expr, keys);
    auto waits = [&](const ProjectItem& item) {
        return !keys.contains(item.column.id) &&
               (volatility_of(*item.expr) == Volatility::kVolatile ||
                (has_limit && is_costly(*item.expr)));
    };
    if (std::ranges::none_of(project.items, waits)) return;
    auto last = std::make_unique<LogicalProject>();
    std::vector<ProjectItem> first;
    std::map<ColumnId, Type> read;
    for (ProjectItem& item : project.items) {
        if (waits(item)) {
            collect_read(*item.expr, read);
            last->items.push_back(std::move(item));
        } else {
            last->items.push_back({item.column, make_column(item.column.id, item.column.type)});
            first.push_back(std::move(item));
        }
    }
    project.items = std::move(first);
    for (ColumnId id : output_columns(project.child())) {
        const auto column = read.find(id);
        if (column != read.end())
            project.items.push_back({{id, "", column->second}, make_column(id, column->second)});
    }
    last->children.push_back(std::move(op));
    op = std::move(last);
}

void visit(LogicalPtr& op, bool has_limit) {
    const bool limits =
        op->kind == LogicalKind::kLimit && static_cast<const LogicalLimit&>(*op).limit;
    // DISTINCT ON must read the rows directly from the sort.
    const bool reads_order = op->kind == LogicalKind::kDistinct;
    for (LogicalPtr& child : op->children) {
        if (reads_order && child->kind == LogicalKind::kSort)
            visit(child->children[0], false);
        else
            visit(child, limits);
    }
    if (op->kind == LogicalKind::kSort && op->child().kind == LogicalKind::kProject)
        postpone(op, has_limit);
}

}  // namespace

void postpone_targets(LogicalPtr& root, RuleContext&) {
    visit(root, false);
}

}  // namespace aerolith
