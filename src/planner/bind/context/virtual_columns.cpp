#include "planner/bind/context/virtual_columns.h"

#include "catalog/generated_columns.h"
#include "catalog/system_columns.h"
#include "common/stack_depth.h"
#include "planner/bind/context/bind_context.h"
#include "planner/bind/expr/table_exprs.h"
#include "planner/bind/stored/stored_trees.h"
#include "planner/logical/make.h"
#include "runtime/stack_depth.h"

namespace aerolith {
namespace {

/// Returns true if `expr` is known to yield NULL, without an error, for a row of NULLs.
bool is_null_for_null_row(const Expr& expr) {
    if (expr.kind == ExprKind::kColumn) return true;
    const bool is_strict = expr.kind == ExprKind::kRelabel || expr.kind == ExprKind::kTypmod ||
                           expr.kind == ExprKind::kInOut ||
                           (expr.kind == ExprKind::kFunction &&
                            expr.call().function->spec->nulls == Nulls::kReturnNull);
    return is_strict && !reads_no_columns(expr) &&
           std::ranges::all_of(expr.children, [](const ExprPtr& child) {
               return reads_no_columns(*child) || is_null_for_null_row(*child);
           });
}

}  // namespace

void collect_null_extended(const LogicalOp& op, std::set<ColumnId>& out) {
    // SharedSubqueries replaces a FROM item, which can be an outer join, with a scan that has the same ids.
    if (op.kind == LogicalKind::kCteScan) out.merge(output_column_set(op));
    for (std::size_t side = 0; op.kind == LogicalKind::kJoin && side < 2; ++side) {
        const JoinKind kind = op.as<LogicalJoin>().join;
        if (kind == JoinKind::kFull || kind == (side == 0 ? JoinKind::kRight : JoinKind::kLeft))
            for (const ColumnId id : output_columns(op.child(side))) out.insert(id);
    }
    for_each_subquery(op, [&](const LogicalOp& plan) { collect_null_extended(plan, out); });
    for (const LogicalPtr& child : op.children) collect_null_extended(*child, out);
}

ExprPtr if_row_exists(ExprPtr value, Type type, const std::vector<ScanColumn>& row) {
    if (is_null_for_null_row(*value)) return value;
    const auto marker = std::ranges::find(row, kTableOidColumn, &ScanColumn::number);
    ASSERT(marker != row.end());
    ExprPtr exists = make_predicate(ExprKind::kIsNotNull, make_column(marker->id, marker->type));
    return make_expr(
        ExprKind::kCase, type,
        expr_list(std::move(exists), std::move(value), make_constant(Value::null(type))));
}

void VirtualColumns::add_row(const RelationDescriptor& table, const std::vector<ScanColumn>& row) {
    if (!has_virtual_columns(table) || !table.has_rows()) return;
    const auto shared = std::make_shared<const Row>(Row{table, row});
    for (const ScanColumn& column : row)
        if (column.number > 0 && is_virtual_column(table.column(column.number)))
            rows_[column.id] = shared;
}

Result<ExprPtr> VirtualColumns::bind_value(BindContext& context, ColumnId id,
                                           bool is_nullable) const {
    const Row& row = *rows_.at(id);
    const ColumnDescriptor& column =
        row.table.column(std::ranges::find(row.columns, id, &ScanColumn::id)->number);
    // The privilege on the virtual column covers the columns that it is computed from.
    const auto unnoted = context.uses.pause_column_tracking();
    ExprPtr value = TRY(bind_stored(context, *column.default_value, &row.table, row.columns));
    value = TRY(assign_to_column(context, std::move(value), column));
    if (!is_nullable) return value;
    return if_row_exists(std::move(value), column.type, row.columns);
}

Status VirtualColumns::expand_node(BindContext& context, ExprPtr& node, const Ids& nullable,
                                   const Ids& computed) const {
    if (node->kind == ExprKind::kSubquery) {
        std::shared_ptr<LogicalOp>& plan = node->get<SubqueryCall>().plan;
        plan = plan->clone();
        Ids inside = computed;
        return expand_tree(context, *plan, nullable, inside);
    }
    if (node->kind != ExprKind::kColumn) return {};
    if (const ColumnId id = node->column(); contains(id) && !computed.contains(id))
        node = TRY(bind_value(context, id, nullable.contains(id)));
    return {};
}

Status VirtualColumns::expand_tree(BindContext& context, LogicalOp& op, const Ids& nullable,
                                   Ids& computed) const {
    TRY(check_stack_depth());
    for (const LogicalPtr& child : op.children) {
        // Rules put copies of one query, with the same ids, into several commands or branches.
        const bool is_branch =
            op.kind == LogicalKind::kCommands || op.kind == LogicalKind::kSetOperation;
        Ids own = computed;
        TRY(expand_tree(context, *child, nullable, is_branch ? own : computed));
    }
    Status status;
    for_each_expr(op, [&](ExprPtr& expr) {
        rewrite(expr, [&](ExprPtr& node) {
            if (status.ok()) status = expand_node(context, node, nullable, computed);
        });
    });
    if (op.kind == LogicalKind::kProject || op.kind == LogicalKind::kAggregate)
        for (const ColumnId id : output_columns(op))
            if (contains(id)) computed.insert(id);
    return status;
}

Status VirtualColumns::expand(BindContext& context, LogicalOp& plan) const {
    // A definition depends on the virtual column itself, and prints its name.
    if (rows_.empty() || !context.uses.is_executable()) return {};
    if (deeper_than(plan, kMaxPlanDepth)) return stack_depth_exceeded();
    Ids nullable;
    collect_null_extended(plan, nullable);
    Ids computed;
    return expand_tree(context, plan, nullable, computed);
}

Result<ExprPtr> VirtualColumns::expand(BindContext& context, ExprPtr expr) const {
    if (rows_.empty()) return expr;
    LogicalFilter holder;
    holder.conditions.push_back(std::move(expr));
    TRY(expand(context, holder));
    return std::move(holder.conditions[0]);
}

Result<ExprPtr> expand_virtual_columns(BindContext& context, ExprPtr expr,
                                       const RelationDescriptor& table,
                                       const std::vector<ScanColumn>& row) {
    VirtualColumns columns;
    columns.add_row(table, row);
    return columns.expand(context, std::move(expr));
}

}  // namespace aerolith
