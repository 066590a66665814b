#include "planner/bind/expr/table_exprs.h"

#include "common/scoped_value.h"
#include "functions/misc/next_identity.h"
#include "functions/registry.h"
#include "planner/bind/collations.h"
#include "planner/bind/context/bind_context.h"
#include "planner/bind/expr/expr.h"
#include "types/type_info.h"

namespace aerolith {

Result<ExprPtr> bind_table_expression(BindContext& context, const ast::Expr& syntax,
                                      const RelationDescriptor* table,
                                      const std::vector<ScanColumn>& row, ExprPlace place) {
    Scope& scope = context.new_scope();
    if (table) {
        ScopeTable entry;
        entry.alias = table->name;
        for (const ScanColumn& column : row) {
            context.reserve_columns(column.id + 1);  // a subquery's are others
            entry.columns.push_back({column.name, column.id, column.type, 0});
            scope.visible.push_back({column.name, make_column(column.id, column.type)});
        }
        scope.tables.push_back(std::move(entry));
    }
    Collations collations;
    if (table) {
        collations.learn(*table, row);
        context.uses.note_collations_of(*table);
    }
    // What the catalog stores knows nothing of the function that runs the statement.
    const bool sees_variables = place == ExprPlace::kParameterValue || place == ExprPlace::kOther ||
                                place == ExprPlace::kTriggerWhen;
    const ScopedValue variables(context.environment.variables,
                                sees_variables ? context.environment.variables : nullptr);
    ExprPtr bound = TRY(bind_expr(context, syntax, scope, place));
    if (context.uses.has_collations() && !context.recorder.is_on()) TRY(collations.apply(bound));
    if (place == ExprPlace::kCheck)
        return context.coercer.coerce_to_boolean(std::move(bound), "CHECK");
    if (place == ExprPlace::kTriggerWhen)
        return context.coercer.coerce_to_boolean(std::move(bound), "WHEN");
    if (place == ExprPlace::kCopyWhere)
        return context.coercer.coerce_to_boolean(std::move(bound), "WHERE");
    if (place == ExprPlace::kPolicy)
        return context.coercer.coerce_to_boolean(std::move(bound), "POLICY");
    // The literal of a default or an argument takes the type it is assigned to.
    if (place == ExprPlace::kDefault || place == ExprPlace::kParameterValue ||
        place == ExprPlace::kGenerated)
        return bound;
    return context.coercer.resolve_unknown(std::move(bound));
}

Result<ExprPtr> bind_stored(BindContext& context, const std::string& sql,
                            const RelationDescriptor& table, const std::vector<ScanColumn>& row) {
    if (sql.empty()) return ExprPtr();
    const auto unnoted = context.uses.pause_notes();
    return bind_table_expression(context, *TRY(Parser().parse_expression(sql)), &table, row,
                                 ExprPlace::kIndex);
}

Result<ExprPtr> bind_default(BindContext& context, const ColumnDescriptor& column) {
    if (column.identity && !column.default_uses.empty()) {
        std::vector<ExprPtr> sequence;
        sequence.push_back(make_constant(Value::of<std::int32_t>(
            {type_oid::kRegclass}, static_cast<std::int32_t>(column.default_uses[0]))));
        ExprPtr next = make_expr(ExprKind::kFunction, {type_oid::kInt8}, std::move(sequence));
        next->payload = FunctionCall{Registry::instance().scalar(kNextIdentityFunction)};
        return assign_to_column(context, std::move(next), column);
    }
    std::string sql = column.generated ? std::string() : column.default_sql;
    // A domain may have a default, and may refuse NULL.
    for (TypePtr at = context.environment.catalog.types().find(column.type.oid);
         at && at->kind == 'd' && sql.empty() && !column.generated;
         at = context.environment.catalog.types().find(at->base.oid))
        sql = at->default_sql;
    if (sql.empty() && !column.generated)
        return with_domain_checks(make_constant(Value::null(column.type)));
    if (sql.empty()) return make_constant(Value::null(column.type));
    Parser parser;
    std::shared_ptr<const ast::Expr> syntax = TRY(parser.parse_expression(sql));
    Scope empty;
    ExprPtr value = TRY(bind_expr(context, *syntax, empty, ExprPlace::kDefault));
    value = TRY(assign_to_column(context, std::move(value), column));
    walk(*value, [](const Expr& node) { const_cast<Expr&>(node).location = -1; });
    return value;
}

Result<ExprPtr> assign_to_column(BindContext& context, ExprPtr value,
                                 const ColumnDescriptor& column) {
    Oid from = value->type.oid;
    int location = value->location;
    if (!context.coercer.can_coerce(from, column.type.oid, CastContext::kAssignment)) {
        return error(SqlState::kDatatypeMismatch,
                     "column \"{}\" is of type {} but expression is of type {}", column.name,
                     format_type({column.type.oid}), format_type({from}))
            .hint("You will need to rewrite or cast the expression.")
            .at(location);
    }
    return context.coercer.coerce(std::move(value), column.type, CastContext::kAssignment);
}

Result<IndexExpressions> bind_index(BindContext& context, const RelationDescriptor& table,
                                    const IndexDescriptor& index,
                                    const std::vector<ScanColumn>& row) {
    // Who reads or writes the table needs no privilege for what its index computes.
    const auto unnoted = context.uses.pause_notes();
    IndexExpressions bound;
    bound.index = index.oid;
    Parser parser;
    for (const IndexColumn& column : index.columns) {
        if (column.number != 0) {
            bound.columns.push_back(nullptr);
            continue;
        }
        std::shared_ptr<const ast::Expr> syntax =
            TRY(parser.parse_expression(column.expression_sql));
        bound.columns.push_back(
            TRY(bind_table_expression(context, *syntax, &table, row, ExprPlace::kIndex)));
    }
    if (index.predicate_sql.empty()) return bound;
    std::shared_ptr<const ast::Expr> syntax = TRY(parser.parse_expression(index.predicate_sql));
    ExprPtr predicate = TRY(context.coercer.coerce_to_boolean(
        TRY(bind_table_expression(context, *syntax, &table, row, ExprPlace::kIndexPredicate)),
        "WHERE"));
    split_conjunction(std::move(predicate), bound.predicate);
    return bound;
}

void bind_scan_indexes(BindContext& context, LogicalScan& scan) {
    const auto compared_only = context.uses.without_calls();
    for (const IndexDescriptor& index : scan.table->indexes) {
        if (!has_expressions(index)) continue;
        Result<IndexExpressions> bound = bind_index(context, *scan.table, index, scan.columns);
        if (bound.ok()) scan.index_expressions.push_back(std::move(*bound));
    }
}

}  // namespace aerolith
