#include "planner/rules/lift_items.h"

#include "planner/logical/make.h"

namespace aerolith {
namespace {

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

}  // namespace

void lift_items(LogicalPtr& op, LogicalProject& project,
                const std::function<bool(const ProjectItem&)>& is_lifted) {
    auto above = std::make_unique<LogicalProject>();
    std::map<ColumnId, Type> read;
    for (const LogicalPtr& child : op->children) {
        if (child.get() != &project) {
            for (const OutputColumn& column : typed_output_columns(*child))
                above->items.push_back(pass_through(column));
            continue;
        }
        for (ProjectItem& item : std::exchange(project.items, {})) {
            if (is_lifted(item)) {
                collect_read(*item.expr, read);
                above->items.push_back(std::move(item));
            } else {
                above->items.push_back(pass_through(item.column));
                project.items.push_back(std::move(item));
            }
        }
    }
    for (const ProjectItem& item : project.items) read.erase(item.column.id);
    for (ColumnId id : output_columns(project.child()))
        if (const auto column = read.find(id); column != read.end())
            project.items.push_back(pass_through({id, "", column->second}));
    above->children.push_back(std::move(op));
    op = std::move(above);
}

}  // namespace aerolith
