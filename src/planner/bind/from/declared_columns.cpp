#include "planner/bind/from/declared_columns.h"

#include "planner/bind/collations.h"
#include "planner/bind/context/bind_context.h"
#include "planner/logical/make.h"

namespace aerolith {

LogicalPtr with_declared_columns(BindContext& context, const RelationPtr& relation, LogicalPtr rows,
                                 std::vector<OutputColumn>& outputs, std::string_view alias,
                                 Scope& scope) {
    context.uses.use_table(relation, TableAccess::kRead);
    context.uses.access(relation->oid).needed |= privilege::kSelect;
    ScopeTable& entry = scope.tables.emplace_back();
    entry.alias = alias;
    entry.source = relation->oid;
    auto project = make_above<LogicalProject>(std::move(rows));
    for (const ColumnDescriptor& column : relation->columns) {
        if (column.dropped) continue;
        outputs.push_back(context.new_output(column.name, column.type));
        ExprPtr value = make_column(outputs.back().id, column.type);
        if (const Collation* collation =
                column.collation.empty() ? nullptr : find_collation(column.collation))
            value = with_collation(std::move(value), *collation);
        const OutputColumn visible = context.new_output(column.name, column.type);
        project->items.push_back({visible, std::move(value)});
        entry.columns.push_back({column.name, visible.id, column.type, 0});
        context.uses.remember_source(visible.id, relation->oid, column.number);
    }
    return project;
}

LogicalPtr scan_unexpanded(BindContext& context, const RelationPtr& relation,
                           std::string_view alias, Scope& scope) {
    auto rows = std::make_unique<LogicalValues>();
    std::vector<ExprPtr>& nulls = rows->rows.emplace_back();
    for (const ColumnDescriptor& column : relation->columns)
        if (!column.dropped) nulls.push_back(make_constant(Value::null(column.type)));
    std::vector<OutputColumn>& outputs = rows->columns;
    return with_declared_columns(context, relation, std::move(rows), outputs, alias, scope);
}

}  // namespace aerolith
