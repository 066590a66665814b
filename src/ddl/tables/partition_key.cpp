// The PARTITION BY clause.
#include "catalog/system_columns.h"
#include "ddl/access/authorize.h"
#include "ddl/indexes/user_classes.h"
#include "ddl/objects/definitions.h"
#include "ddl/objects/operator_family.h"
#include "ddl/tables/partition_parts.h"
#include "ddl/tables/table_builder.h"
#include "functions/registry.h"
#include "types/type_info.h"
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

Status use_hash_class(IndexColumn& column, const OperatorClassDescriptor& chosen,
                      const Catalog& catalog) {
    TRY(check_class_accepts(chosen, column.type));
    column.user_class = chosen.oid;
    column.hash_function = class_member(chosen, true, 2, catalog);
    const ScalarFunction* function = catalog.function(column.hash_function);
    if (!function || function->signature.returns_set ||
        function->signature.result != type_oid::kInt8 ||
        function->signature.arguments != std::vector<Oid>{chosen.type, type_oid::kInt8})
        return error(
            SqlState::kInvalidObjectDefinition,
            "operator class \"{}\" of access method hash is missing support function 2 for type {}",
            chosen.name, format_type({chosen.type}));
    // Unique indexes rely on equal keys being in the same partition.
    if (has_collated_keys(column) || !has_built_in_equality(chosen, catalog))
        return not_supported("a hash operator class with its own equality in a partition key");
    return {};
}

Status use_partition_class(IndexColumn& column, const ast::ObjectName& name,
                           std::string_view method, StatementContext& context) {
    if (name.qualified()) TRY(require_schema_usage(QualifiedName(name).schema, context));
    const auto chosen = find_user_class(name, method, context);
    if (chosen && method == "hash") return use_hash_class(column, *chosen, context.catalog());
    const TypeInfo& type = type_info(base_type(column.type).oid);
    const std::string default_class = default_class_name(column.type);
    if (!chosen) {
        if (!type.encode_key || !name.base().ends_with("_ops"))
            return error(SqlState::kUndefinedObject,
                         "operator class \"{}\" does not exist for access method \"{}\"",
                         name.base(), method);
        if (name.base() == default_class) return {};
        // Without a collation, all classes for strings compare bytes.
        if (default_class == "text_ops" && !has_collated_keys(column) &&
            (name.base() == "varchar_ops" || name.base() == "text_pattern_ops" ||
             name.base() == "varchar_pattern_ops")) {
            column.operator_class = name.base();
            return {};
        }
    }
    return not_supported(
        fmt::format("the operator class \"{}\" in this partition key", name.base()), name.location);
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
        if (!element.operator_class.empty())
            TRY(use_partition_class(added, element.operator_class, method, context));
        if (!type_info(added.type.oid).encode_key)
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
