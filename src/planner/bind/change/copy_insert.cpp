#include "planner/bind/change/copy_insert.h"

#include "planner/bind/change/inheritance_binder.h"
#include "planner/bind/change/partition_identity.h"
#include "planner/bind/change/row_checks.h"
#include "planner/bind/change/target.h"
#include "planner/bind/context/bind_context.h"
#include "planner/bind/expr/table_exprs.h"
#include "planner/bind/masks/masked_writes.h"
#include "planner/bind/masks/row_receivers.h"
#include "planner/logical/make.h"

namespace aerolith {
namespace {

/// Adds the filter of COPY ... WHERE. It sees the rows as they would be stored, including defaults.
Status keep_copied(BindContext& context, const ast::Expr& where, LogicalInsert& insert) {
    auto rows = make_above<LogicalProject>(std::move(insert.children[0]));
    std::vector<ScanColumn> columns;
    for (AssignmentTarget& value : insert.values) {
        const OutputColumn column =
            context.new_output(insert.table->column(value.number).name, value.expr->type);
        columns.push_back({value.number, column.id, column.name, column.type});
        rows->items.push_back({column, std::move(value.expr)});
        value.expr = make_column(column.id, column.type);
    }
    ExprPtr condition = TRY(
        bind_table_expression(context, where, insert.table.get(), columns, ExprPlace::kCopyWhere));
    const std::set<ColumnId> read = columns_read_by(*condition);
    for (const ScanColumn& column : columns)
        if (read.contains(column.id) && insert.table->column(column.number).generated)
            return Error(SqlState::kInvalidColumnReference,
                         "generated columns are not supported in COPY FROM WHERE conditions")
                .detail(fmt::format("Column \"{}\" is a generated column.", column.name));
    insert.children[0] = filter_by(std::move(rows), std::move(condition));
    return {};
}

}  // namespace

Result<LogicalPtr> bind_copy_insert(BindContext& context, const RelationPtr& table,
                                    const std::vector<std::int16_t>& columns,
                                    std::vector<OutputColumn>& inputs, std::vector<TableUse>& uses,
                                    const ast::Expr* where) {
    auto insert = std::make_unique<LogicalInsert>();
    insert->table = table;
    insert->alias = table->name;
    context.uses.use_table(table, TableAccess::kWrite);
    context.uses.access(table->oid).needed |= privilege::kInsert;
    // An empty VALUES node is the placeholder for the rows of the COPY stream.
    auto source = std::make_unique<LogicalValues>();
    for (std::int16_t number : columns) {
        if (number < 0) {
            source->columns.push_back(context.new_output("", {type_oid::kBool}));
            continue;
        }
        context.uses.access(table->oid).inserted.insert(number);
        source->columns.push_back(
            context.new_output(table->column(number).name, table->column(number).type));
    }
    inputs = source->columns;
    const RelationPtr with_defaults = with_ancestor_identities(table, context.environment.catalog);
    for (const ColumnDescriptor& column : with_defaults->columns) {
        if (column.dropped) continue;
        ExprPtr value;
        for (std::size_t i = 0; i < columns.size(); ++i) {
            if (columns[i] == column.number)
                value = with_domain_checks(make_column(inputs[i].id, inputs[i].type));
            if (columns[i] == -column.number)
                value = make_expr(ExprKind::kCase, column.type,
                                  expr_list(make_column(inputs[i]),
                                            TRY(bind_default(context, column)), std::move(value)));
        }
        if (!value) value = TRY(bind_default(context, column));
        insert->values.push_back({column.number, std::move(value)});
    }
    insert->row = row_columns(context, *table);
    TRY(check_foreign_target(context, *insert));
    TRY(bind_checks(context, *insert));
    TRY(InheritanceBinder(context).route_rows(*insert));
    insert->children.push_back(std::move(source));
    if (where) TRY(keep_copied(context, *where, *insert));
    if (TRY(context.policies.is_secured(*table)))
        return Error(SqlState::kFeatureNotSupported,
                     "COPY FROM not supported with row-level security")
            .hint("Use INSERT statements instead.");
    TRY(pass_written_rows(context));
    TRY(check_masked_observers(context));
    uses = context.uses.tables();
    return insert;
}

}  // namespace aerolith
