// The PARTITION BY clause.
#include "catalog/built_in_classes.h"
#include "catalog/system_columns.h"
#include "ddl/access/authorize.h"
#include "ddl/objects/definitions.h"
#include "ddl/objects/operator_family.h"
#include "ddl/objects/user_classes.h"
#include "ddl/tables/partition_parts.h"
#include "ddl/tables/table_builder.h"
#include "functions/registry.h"
#include "planner/bind/coerce.h"
#include "types/range/user_order.h"
#include "types/type_info.h"
#include "types/user_defined/class_calls.h"
#include "types/user_defined/user_defined_type.h"

namespace aerolith {
namespace {

Result<IndexColumn> partition_column(const ast::PartitionElement& element,
                                     RelationDescriptor& table, StatementContext& context) {
    if (element.expr) return TableBuilder(table, context).partition_expression(*element.expr);
    if (const ColumnDescriptor* column = table.find_column(element.column))
        return IndexColumn{column->number, nullptr, column->type};
    if (find_system_column(element.column))
        return error(SqlState::kInvalidObjectDefinition,
                     "cannot use system column \"{}\" in partition key", element.column)
            .at(element.location);
    return error(SqlState::kUndefinedColumn, "column \"{}\" named in partition key does not exist",
                 element.column)
        .at(element.location);
}

Status use_user_class(IndexColumn& column, const OperatorClassDescriptor& chosen,
                      const Catalog& catalog) {
    TRY(check_class_accepts(chosen, column.type, catalog));
    column.user_class = chosen.oid;
    const bool is_hash = chosen.method == "hash";
    const int number = is_hash ? 2 : 1;
    const Oid member = class_member(chosen, true, number, catalog);
    const ScalarFunction* function = catalog.function(member);
    const auto fits = [&](Oid type, Oid declared) {
        return is_class_operand(type, declared, catalog);
    };
    const Oid operands[] = {column.type.oid, is_hash ? type_oid::kInt8 : column.type.oid};
    if (!function || function->signature.returns_set ||
        function->signature.result != (is_hash ? type_oid::kInt8 : type_oid::kInt4) ||
        !std::ranges::equal(operands, function->signature.arguments, fits))
        return error(
            SqlState::kInvalidObjectDefinition,
            "operator class \"{}\" of access method {} is missing support function {} for type {}",
            chosen.name, chosen.method, number, format_type({chosen.type}));
    if (is_hash) column.hash_function = member;
    return {};
}

Status use_partition_class(IndexColumn& column, const ast::ObjectName& name,
                           std::string_view method, StatementContext& context) {
    if (name.qualified()) TRY(require_schema_usage(QualifiedName(name).schema, context));
    const auto chosen = find_user_class(name, method, context);
    if (chosen) return use_user_class(column, *chosen, context.catalog());
    const OperatorClassDescriptor* built_in =
        TRY(built_in_class_for(name, method, column.type, context.catalog()));
    const bool ignores_collation =
        method == "btree" && name.base().ends_with("_pattern_ops") && has_collated_keys(column);
    if (built_in && (ignores_collation || replaces_built_in_order(*built_in, column.type.oid)))
        return use_user_class(column, *built_in, context.catalog());
    // The pattern class of an extension has the order of the collation "C".
    if (ignores_collation)
        column = {.number = column.number,
                  .expression = column.expression,
                  .type = column.type,
                  .collation = "C"};
    if (name.base() != default_class_name(column.type)) column.operator_class = name.base();
    return {};
}

}  // namespace

Status set_partition_key(RelationDescriptor& table, const ast::PartitionBy& syntax,
                         StatementContext& context) {
    constexpr std::size_t kMaxKeyColumns = 32;
    if (syntax.elements.size() > kMaxKeyColumns)
        return error(SqlState::kTooManyColumns, "cannot partition using more than {} columns",
                     kMaxKeyColumns);
    if (syntax.strategy != "list" && syntax.strategy != "range" && syntax.strategy != "hash")
        return error(SqlState::kInvalidParameterValue, "unrecognized partitioning strategy \"{}\"",
                     syntax.strategy);
    if (syntax.strategy == "list" && syntax.elements.size() > 1)
        return Error(SqlState::kInvalidObjectDefinition,
                     "cannot use \"list\" partition strategy with more than one column");
    PartitionKey& key = table.partition_key.emplace(PartitionKey{syntax.strategy[0]});
    const std::string_view method = key.strategy == 'h' ? "hash" : "btree";
    for (const ast::PartitionElement& element : syntax.elements) {
        IndexColumn& added =
            key.columns.emplace_back(TRY(partition_column(element, table, context)));
        if (!element.collation.empty())
            added.collation = TRY(key_collation(element.collation, added.type, context));
        use_key_rule(added, TRY(TableBuilder(table, context).key_rules(added)),
                     key.strategy == 'r');
        const auto by_default =
            context.catalog().objects<OperatorClassDescriptor>().find(default_class_of(
                added.type.oid, key.strategy == 'h' ? ClassMethod::kHash : ClassMethod::kBtree));
        if (!element.operator_class.empty())
            TRY(use_partition_class(added, element.operator_class, method, context));
        else if (by_default)
            TRY(use_user_class(added, *by_default, context.catalog()));
        const TypeInfo& type = type_info(added.type.oid);
        const bool is_container = type.category == 'R' || type.category == 'A';
        if (!added.user_class && !type.encode_key &&
            !(is_container && contains_user_order(type.oid)))
            return error(SqlState::kUndefinedObject,
                         "data type {} has no default operator class for access method \"{}\"",
                         format_type({added.type.oid}), method)
                .hint(fmt::format("You must specify a {0} operator class or define a default {0} "
                                  "operator class for the data type.",
                                  method));
    }
    for (const ColumnDescriptor& column : table.columns) {
        if (!column.generated || !TRY(is_in_partition_key(table, column.number, context))) continue;
        return Error(SqlState::kInvalidObjectDefinition,
                     "cannot use generated column in partition key")
            .detail(fmt::format("Column \"{}\" is a generated column.", column.name));
    }
    return {};
}

}  // namespace aerolith
