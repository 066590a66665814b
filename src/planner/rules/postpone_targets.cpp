#include "planner/rules/lift_items.h"
#include "planner/rules/rule.h"

/// Moves select-list items that ORDER BY does not read above the sort, if they are volatile or, under a LIMIT,
/// expensive. PostgreSQL does the same:
///   SELECT nextval('s'), a FROM t ORDER BY a          numbers the rows in their order
///   SELECT f(a) FROM t ORDER BY a LIMIT 1             calls f once
namespace aerolith {
namespace {

bool is_costly(const Expr& expr) {
    return any_node(expr, [](const Expr& node) {
        return node.kind == ExprKind::kSubquery ||
               (node.kind == ExprKind::kFunction && node.call().function->routine);
    });
}

void postpone(LogicalPtr& op, bool has_limit) {
    auto& sort = op->as<LogicalSort>();
    auto& project = sort.child().as<LogicalProject>();
    std::set<ColumnId> keys;
    for (const SortKey& key : sort.keys) collect_columns(*key.expr, keys);
    auto waits = [&](const ProjectItem& item) {
        return !keys.contains(item.column.id) &&
               (is_volatile(*item.expr) || (has_limit && is_costly(*item.expr)));
    };
    if (std::ranges::any_of(project.items, waits)) lift_items(op, project, waits);
}

void visit(LogicalPtr& op, bool has_limit) {
    const bool limits = op->kind == LogicalKind::kLimit && op->as<LogicalLimit>().limit;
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
