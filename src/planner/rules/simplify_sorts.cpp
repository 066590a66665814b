#include "planner/rules/rule.h"

namespace aerolith {
namespace {

/// Returns whether a column has the same value in every output row of the operator.
bool is_constant_column(const LogicalOp& op, ColumnId id) {
    if (op.kind == LogicalKind::kProject) {
        for (const ProjectItem& item : op.as<LogicalProject>().items) {
            if (item.column.id != id) continue;
            return item.expr->is_constant() ||
                   (item.expr->kind == ExprKind::kColumn &&
                    is_constant_column(op.child(), item.expr->column()));
        }
    }
    return op.kind == LogicalKind::kFilter && is_constant_column(op.child(), id);
}

void simplify(LogicalPtr& op, bool keys_are_read) {
    bool ties = op->kind == LogicalKind::kLimit && op->as<LogicalLimit>().with_ties;
    for (LogicalPtr& child : op->children) simplify(child, ties);
    if (op->kind != LogicalKind::kSort || keys_are_read) return;
    auto& sort = op->as<LogicalSort>();
    std::erase_if(sort.keys, [&](const SortKey& key) {
        return key.expr->is_constant() || (key.expr->kind == ExprKind::kColumn &&
                                           is_constant_column(sort.child(), key.expr->column()));
    });
    if (sort.keys.empty()) op = LogicalPtr(std::move(sort.children[0]));
}

}  // namespace

/// Removes sort keys that are the same in every row, so that SELECT 1 AS a FROM t ORDER BY a LIMIT 1 reads one row.
/// FETCH FIRST ... WITH TIES reads the keys, so they are kept below it.
void simplify_sorts(LogicalPtr& root, RuleContext&) {
    simplify(root, false);
}

}  // namespace aerolith
