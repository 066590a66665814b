#include "catalog/built_in_classes.h"
#include "catalog/class_order.h"
#include "catalog/column_type.h"
#include "catalog/index_methods.h"
#include "catalog/key_equality.h"
#include "catalog/key_forms.h"
#include "catalog/user_index_methods.h"
#include "ddl/access/authorize.h"
#include "ddl/objects/operator_family.h"
#include "ddl/objects/user_classes.h"
#include "ddl/sharding/storage_id.h"
#include "ddl/tables/generated_names.h"
#include "ddl/tables/stored_expressions.h"
#include "ddl/tables/table_builder.h"
#include "ddl/tables/virtual_column_rules.h"
#include "ddl/utility_binder.h"
#include "functions/misc/planned_calls.h"
#include "functions/text/collation_key.h"
#include "planner/bind/expr/column_names.h"
#include "planner/bind/stored/key_rules.h"
#include "types/type_info.h"

/// Expressions of indexes and generated columns.
namespace aerolith {
namespace {

/// A cast to a domain is only stable, because the domain's constraints can change, but it never alters its argument.
bool has_immutable_value(const Expr& expr) {
    ExprPtr unchecked = expr.clone();
    rewrite(unchecked, [](ExprPtr& node) {
        if (node->kind == ExprKind::kFunction &&
            node->call().function->spec->oid == kDomainValueFunction)
            node = ExprPtr(std::move(node->children[0]));
    });
    return volatility_of(*unchecked) == Volatility::kImmutable;
}

Status check_immutable(const Expr& expr, std::string_view part) {
    if (has_immutable_value(expr)) return {};
    return error(SqlState::kInvalidObjectDefinition,
                 "functions in index {} must be marked IMMUTABLE", part);
}

/// Gives a retyped column the default class of its new type, unless the index names another class.
Status renew_default_class(IndexColumn& column, std::string_view method,
                           StatementContext& context) {
    const auto old = operator_class_by_oid(column.user_class, context.catalog());
    if (old ? old->is_default : column.operator_class.empty())
        column.user_class = TRY(user_class_of_column({}, method, column.type, context));
    return {};
}

}  // namespace

Result<IndexColumn> TableBuilder::index_expression(const ast::IndexElement& element) {
    // As in PostgreSQL, (a COLLATE c) means a COLLATE c.
    if (const auto* collate = element.expr->try_as<ast::CollateExpr>()) {
        IndexColumn key = TRY(index_expression({.expr = collate->operand}));
        key.collation = TRY(key_collation(collate->collation, key.type, context_));
        return key;
    }
    UtilityBinder binder(expression_environment());
    ExprPtr bound = TRY(binder.bind_table_expression(*element.expr, &table_, numbered_row(table_),
                                                     ExprPlace::kIndex));
    TRY(check_immutable(*bound, "expression"));
    // A whole-row reference is bound as a record here, although it has the type of the table.
    if (!element.expr->is<ast::ColumnRef>())
        TRY(check_column_type(column_name_of(*element.expr), bound->type));
    if (element.expr->is<ast::ColumnRef>() && bound->kind == ExprKind::kColumn)
        return IndexColumn{static_cast<std::int16_t>(bound->column()), nullptr, bound->type};
    TRY(require_usage(bound->type.oid, context_));
    return IndexColumn{
        0,
        TRY(define_expression(*element.expr, BoundTree::Kind::kKey, &table_, binder.environment)),
        bound->type};
}

Result<KeyRules> TableBuilder::key_rules(const IndexColumn& column) {
    BindEnvironment environment = expression_environment();
    return bind_key_rules(column, table_, environment);
}

Status TableBuilder::choose_forms(IndexDescriptor& index, std::span<const std::string> excluding) {
    std::vector<std::int16_t> read = own_columns(index.predicate);
    read.insert(read.end(), index.included.begin(), index.included.end());
    for (const IndexColumn& column : index.columns) {
        read.push_back(column.number);
        std::ranges::copy(own_columns(column.expression), std::back_inserter(read));
    }
    TRY(check_none_virtual(table_, read, "indexes"));
    choose_key_forms(index, excluding);
    choose_opaque_columns(index, !excluding.empty(), context_.catalog());
    warn_of_unused_classes(index, context_);
    refresh_collation_versions(index);
    if (!kind_of(index).is_ordered) return {};
    for (IndexColumn& column : index.columns) {
        if (is_opaque(column) && index.unique) {
            column.sort_collation = TRY(key_rules(column)).order;
            if (column.sort_collation.empty())
                column.sort_collation = class_collation(column, table_);
        }
        if (column.form != IndexColumn::Form::kPlain) continue;
        const KeyRules rules = TRY(key_rules(column));
        if (!rules.equality.empty() && column.operator_class.ends_with("_pattern_ops"))
            return error(SqlState::kFeatureNotSupported,
                         "nondeterministic collations are not supported for operator class \"{}\"",
                         column.operator_class);
        // A primary key stays in byte order if it can, so that it is also the row key.
        use_key_rule(column, rules,
                     index.method == "btree" && !index.primary && column.operator_class.empty() &&
                         is_collatable_string(column.type.oid));
        // The keys of a range type with a collation depend on ICU, so they must not become row keys.
        if (!has_collated_keys(column) && !column.collation_version.empty())
            column.form = IndexColumn::Form::kCollated;
    }
    return {};
}

Result<IndexColumn> TableBuilder::partition_expression(const ast::Expr& syntax) {
    const ExprPtr bound = TRY(UtilityBinder(expression_environment())
                                  .bind_table_expression(syntax, &table_, numbered_row(table_),
                                                         ExprPlace::kPartitionKey));
    constexpr SqlState kInvalid = SqlState::kInvalidObjectDefinition;
    if (type_info(bound->type.oid).kind == 'p' && !syntax.is<ast::ColumnRef>())
        return error(SqlState::kInvalidTableDefinition,
                     "partition key column {} has pseudo-type {}",
                     table_.partition_key->columns.size() + 1, format_type(bound->type));
    if (!has_immutable_value(*bound))
        return Error(kInvalid, "functions in partition key expression must be marked IMMUTABLE");
    if (!contains_kind(*bound, ExprKind::kColumn))
        return Error(kInvalid, "cannot use constant expression as partition key");
    return index_expression({.expr = &syntax});
}

Result<std::vector<std::int16_t>> TableBuilder::columns_read_by(const IndexDescriptor& index) {
    const IndexExpressions bound = TRY(
        UtilityBinder(expression_environment()).bind_index(table_, index, numbered_row(table_)));
    std::set<ColumnId> read;
    for (std::size_t i = 0; i < index.columns.size(); ++i) {
        if (bound.columns[i])
            collect_columns(*bound.columns[i], read);
        else
            read.insert(static_cast<ColumnId>(index.columns[i].number));
        // Inlining a function drops the arguments that it does not use.
        for (std::int16_t number : own_columns(index.columns[i].expression)) read.insert(number);
    }
    for (std::int16_t number : own_columns(index.predicate)) read.insert(number);
    for (const ExprPtr& condition : bound.predicate) collect_columns(*condition, read);
    return std::vector<std::int16_t>(read.begin(), read.end());
}

Status TableBuilder::retype_indexes(std::span<const std::int16_t> columns, bool rewrites_rows) {
    const BindEnvironment environment = expression_environment();
    const auto has_retyped = [&](const std::vector<std::int16_t>& numbers) {
        return std::ranges::find_first_of(numbers, columns) != numbers.end();
    };
    std::vector<IndexDescriptor*> affected;
    for (IndexDescriptor& index : table_.indexes) {
        const bool reads_retyped = has_retyped(TRY(columns_read_by(index)));
        if (reads_retyped || has_retyped(index.included)) affected.push_back(&index);
        if (!reads_retyped) continue;
        const IndexExpressions bound =
            TRY(UtilityBinder(environment).bind_index(table_, index, numbered_row(table_)));
        for (std::size_t i = 0; i < index.columns.size(); ++i) {
            IndexColumn& part = index.columns[i];
            if (!part.number) TRY(check_immutable(*bound.columns[i], "expression"));
            const Oid old_type = part.type.oid;
            part.type = part.number ? table_.column(part.number).type : bound.columns[i]->type;
            if (rewrites_rows && part.type.oid != old_type)
                TRY(renew_default_class(part, declared_method(index, context_.catalog()),
                                        context_));
            // Each BRIN operator class accepts only one type.
            if (index.method == "brin" && part.type.oid != old_type) part.operator_class.clear();
            if (!part.collation.empty() && type_info(part.type.oid).collation == kInvalidOid)
                return error(SqlState::kDatatypeMismatch, "collations are not supported by type {}",
                             format_type({part.type.oid}));
            TRY(accept_column(part, index, std::string(part.operator_class)));
        }
        for (const ExprPtr& condition : bound.predicate)
            TRY(check_immutable(*condition, "predicate"));
        TRY(check_exclusion_operators(index));
        if (!rewrites_rows) continue;
        const bool keyed_rows = can_key_rows(index);
        TRY(choose_forms(index, exclusion_operators(index)));
        if (keyed_rows == can_key_rows(index)) continue;
        if (keyed_rows) {
            if (index.storage == table_.storage)
                index.storage = TRY(new_storage_id(table_, context_));
            table_.key_columns.clear();
        } else {
            context_.transaction().drop_index_on_commit(index.storage);
            place_rows();
        }
    }
    return regenerate_index_names(affected, table_, context_);
}

Status TableBuilder::add_predicate(IndexDescriptor& index, const ast::Expr& where) {
    UtilityBinder binder(expression_environment());
    ExprPtr bound = TRY(binder.bind_table_expression(where, &table_, numbered_row(table_),
                                                     ExprPlace::kIndexPredicate));
    TRY(check_immutable(*bound, "predicate"));
    index.predicate = TRY(
        define_expression(where, BoundTree::Kind::kIndexPredicate, &table_, binder.environment));
    return {};
}

Status TableBuilder::set_generation(ColumnDescriptor& column, const ast::Constraint& syntax) {
    UtilityBinder binder(expression_environment());
    ExprPtr bound = TRY(binder.bind_table_expression(*syntax.expr, &table_, numbered_row(table_),
                                                     ExprPlace::kGenerated));
    Status status;
    walk(*bound, [&](const Expr& node) {
        if (node.kind != ExprKind::kColumn || !status.ok()) return;
        const ColumnDescriptor& read = table_.column(static_cast<std::int16_t>(node.column()));
        if (!read.generated) return;
        status =
            error(SqlState::kInvalidObjectDefinition,
                  "cannot use generated column \"{}\" in column generation expression", read.name)
                .detail("A generated column cannot reference another generated column.")
                .at(node.location);
    });
    TRY(std::move(status));
    if (!has_immutable_value(*bound))
        return Error(SqlState::kInvalidObjectDefinition, "generation expression is not immutable");
    if (!binder.coercer().can_coerce(bound->type.oid, column.type.oid, CastContext::kAssignment))
        return default_type_mismatch(column, bound->type.oid);
    column.default_value = TRY(define_expression(*syntax.expr, BoundTree::Kind::kGenerated, &table_,
                                                 binder.environment, column.type));
    column.default_oid = TRY(context_.new_oid());
    return check_virtual_definition(column, table_, context_);
}

}  // namespace aerolith
