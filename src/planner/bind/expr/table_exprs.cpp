#include "planner/bind/expr/table_exprs.h"

#include "catalog/system_columns.h"
#include "common/scoped_value.h"
#include "functions/misc/planned_calls.h"
#include "functions/registry.h"
#include "planner/bind/collations.h"
#include "planner/bind/context/bind_context.h"
#include "planner/bind/expr/expr.h"
#include "planner/bind/stored/row_system_columns.h"
#include "planner/bind/stored/stored_trees.h"
#include "planner/logical/make.h"
#include "types/type_info.h"
#include "types/user_defined/user_defined_type.h"

namespace aerolith {
namespace {

/// Returns the value of a system column in a policy, or null if `row` lacks it.
ExprPtr system_column_in_policy(BindContext& context, const SystemColumn& column,
                                const RelationDescriptor& table,
                                const std::vector<ScanColumn>& row) {
    if (const auto read = std::ranges::find(row, column.number, &ScanColumn::number);
        read != row.end())
        return make_column(read->id, read->type);
    if (context.recorder.is_on() || context.symbols.is_recording() || !context.uses.is_executable())
        return make_column(row_system_id(column), {column.type});
    if (column.number != kTableOidColumn ||
        !context.environment.catalog.children(table.oid).empty())
        return nullptr;
    return make_oid_constant(table.oid);
}

}  // namespace

ScopeTable& add_row_to_scope(BindContext& context, const std::vector<ScanColumn>& row, Oid owner,
                             std::string_view alias, bool is_unqualified, Scope& scope) {
    ScopeTable& entry = scope.tables.emplace_back();
    entry.alias = alias;
    if (const RelationPtr table = context.environment.catalog.relation(owner))
        if (table->row_type != kInvalidOid) entry.row_type = table->row_type;
    std::vector<BoundColumn> present;
    for (const ScanColumn& column : row) {
        context.reserve_columns(column.id + 1);  // subqueries must get other ids
        if (column.number <= 0) continue;        // the row key and system columns of a scan
        entry.columns.push_back({column.name, column.id, column.type, scope.tables.size() - 1});
        if (context.symbols.is_active()) present.push_back({column.number, column.name});
    }
    context.symbols.name_columns(entry, owner, present);
    for (const ScopeColumn& column : entry.columns)
        if (is_unqualified)
            scope.visible.push_back(
                {column.name, make_column(column.id, column.type), column.in_star});
    return entry;
}

Result<ExprPtr> bind_table_expression(BindContext& context, const ast::Expr& syntax,
                                      const RelationDescriptor* table,
                                      const std::vector<ScanColumn>& row, ExprPlace place) {
    Scope& scope = context.new_scope();
    Collations collations(context);

    if (table) {
        ScopeTable& entry = add_row_to_scope(context, row, kOwnRow,
                                             context.symbols.own_table_name(*table), true, scope);
        if (place == ExprPlace::kPolicy) {
            entry.schema = context.symbols.schema_name(*table);
            for (const SystemColumn& column : kSystemColumns) {
                if (ExprPtr value = system_column_in_policy(context, column, *table, row))
                    scope.visible.push_back({std::string(column.name), std::move(value), false});
                else if (context.symbols.find(system_column_symbol(column)))
                    return not_supported(
                        fmt::format("this statement with a policy that reads \"{}\"", column.name));
            }
        }
        // Such an expression is bound again for each partition and child.
        if (table->oid != kInvalidOid &&
            (place == ExprPlace::kCheck || place == ExprPlace::kGenerated)) {
            ExprPtr oid = make_oid_constant(table->oid);
            scope.visible.push_back(
                {"tableoid", context.recorder.verbatim(std::move(oid), "tableoid"), false});
        }
        collations.learn(*table, row);
        context.uses.note_collations_of(*table);
    }
    return bind_in_row_scope(context, syntax, scope, collations, place);
}

Result<ExprPtr> bind_in_row_scope(BindContext& context, const ast::Expr& syntax, const Scope& scope,
                                  Collations& collations, ExprPlace place) {
    // Expressions stored in the catalog must not see the variables of the running function.
    const bool sees_variables =
        place == ExprPlace::kParameterValue || place == ExprPlace::kTransform;
    const ScopedValue variables(context.environment.variables,
                                sees_variables ? context.environment.variables : nullptr);
    ExprPtr bound = TRY(bind_expr(context, syntax, scope, place));
    TRY(collations.apply(bound));
    if (place == ExprPlace::kCheck)
        return context.coercer.coerce_to_boolean(std::move(bound), "CHECK");
    if (place == ExprPlace::kTriggerWhen)
        return context.coercer.coerce_to_boolean(std::move(bound), "WHEN");
    if (place == ExprPlace::kCopyWhere || place == ExprPlace::kIndexPredicate ||
        place == ExprPlace::kWhere)
        return context.coercer.coerce_to_boolean(std::move(bound), "WHERE");
    if (place == ExprPlace::kPolicy)
        return context.coercer.coerce_to_boolean(std::move(bound), "POLICY");
    // The literal of a default or an argument takes the type it is assigned to.
    if (place == ExprPlace::kDefault || place == ExprPlace::kPartitionBound ||
        place == ExprPlace::kParameterValue || place == ExprPlace::kTransform ||
        place == ExprPlace::kGenerated)
        return bound;
    return context.coercer.resolve_unknown(std::move(bound));
}

bool has_declared_default(const ColumnDescriptor& column, const Catalog& catalog) {
    const TypePtr domain = catalog.types().find(column.type.oid);
    const TypePtr base = catalog.types().find(base_type(column.type).oid);
    return column.default_value || (domain && domain->default_value) ||
           (base && base->default_text);
}

Result<ExprPtr> bind_default(BindContext& context, const ColumnDescriptor& column) {
    if (column.default_value && column.default_value->kind == BoundTree::Kind::kIdentity) {
        ExprPtr next = make_function_call(
            {Registry::instance().scalar(kNextIdentityFunction)}, {type_oid::kInt8},
            expr_list(make_constant(Value::of<std::int32_t>(
                {type_oid::kRegclass},
                static_cast<std::int32_t>(column.default_value->uses[0].object)))));
        return assign_to_column(context, std::move(next), column);
    }
    if (column.generated) return make_constant(Value::null(column.type));
    StoredTree stored = column.default_value;
    // A domain may have its own default and may reject NULL.
    if (const TypePtr domain =
            stored ? nullptr : context.environment.catalog.types().find(column.type.oid))
        stored = domain->default_value;
    if (const TypePtr base =
            stored ? nullptr : context.environment.catalog.types().find(base_type(column.type).oid);
        base && base->default_text)
        return assign_to_column(
            context,
            make_constant(Value::of<std::string_view>({type_oid::kUnknown}, *base->default_text)),
            column);
    if (!stored) return with_domain_checks(make_constant(Value::null(column.type)));
    return assign_to_column(context, TRY(bind_stored(context, *stored, nullptr, {})), column);
}

Result<ExprPtr> assign_to_column(BindContext& context, ExprPtr value,
                                 const ColumnDescriptor& column) {
    Oid from = value->type.oid;
    int location = value->location;
    if (!context.coercer.can_coerce(from, column.type.oid, CastContext::kAssignment)) {
        return error(SqlState::kDatatypeMismatch,
                     "column \"{}\" is of type {} but expression is of type {}", column.name,
                     format_type({column.type.oid}), format_type({from}))
            .because(ErrorReason::kAssignmentType)
            .hint("You will need to rewrite or cast the expression.")
            .at(location);
    }
    return context.coercer.coerce(std::move(value), column.type, CastContext::kAssignment);
}

Result<IndexExpressions> bind_index(BindContext& context, const RelationDescriptor& table,
                                    const IndexDescriptor& index,
                                    const std::vector<ScanColumn>& row) {
    // Columns that index expressions read need no privileges.
    const auto unnoted = context.uses.pause_column_tracking();
    IndexExpressions bound;
    bound.index = index.oid;
    for (const IndexColumn& column : index.columns)
        bound.columns.push_back(column.expression
                                    ? TRY(bind_stored(context, *column.expression, &table, row))
                                    : ExprPtr());
    if (index.predicate)
        split_conjunction(TRY(bind_stored(context, *index.predicate, &table, row)),
                          bound.predicate);
    return bound;
}

namespace {

void bind_statistics_expressions(BindContext& context, LogicalScan& scan) {
    const auto unnoted = context.uses.pause_column_tracking();
    for (const auto& [oid, group] : scan.statistics->groups) {
        const auto object = context.environment.catalog.objects<StatisticsDescriptor>().find(oid);
        if (!object || group.expression_numbers.empty()) continue;
        IndexExpressions& bound = scan.index_expressions.emplace_back(IndexExpressions{oid});
        for (const StoredTree& tree : object->expressions) {
            Result<ExprPtr> expr = bind_stored(context, *tree, scan.table.get(), scan.columns);
            bound.columns.push_back(expr.ok() ? std::move(*expr) : nullptr);
        }
    }
}

}  // namespace

void bind_scan_indexes(BindContext& context, LogicalScan& scan) {
    if (context.recorder.is_on()) return;
    const auto compared_only = context.uses.without_calls();
    // The estimator takes the first of equal expressions, and only that of a statistics object belongs to a group.
    if (scan.statistics) bind_statistics_expressions(context, scan);
    for (const IndexDescriptor& index : scan.table->indexes) {
        if (!has_expressions(index)) continue;
        Result<IndexExpressions> bound = bind_index(context, *scan.table, index, scan.columns);
        if (bound.ok()) scan.index_expressions.push_back(std::move(*bound));
    }
}

}  // namespace aerolith
