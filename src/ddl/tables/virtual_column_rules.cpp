#include "ddl/tables/virtual_column_rules.h"

#include "catalog/inheritance.h"
#include "catalog/statistics_descriptor.h"
#include "ddl/tables/table_builder.h"
#include "ddl/utility_binder.h"
#include "types/type_info.h"

namespace aerolith {
namespace {

Error user_defined_in_virtual(std::string message, std::string_view kind) {
    return Error(SqlState::kFeatureNotSupported, std::move(message))
        .detail(fmt::format(
            "Virtual generated columns that make use of user-defined {}s are not yet supported.",
            kind));
}

/// tableoid is bound as a constant, which would be wrong for the rows of a child that are read through the parent.
Status check_no_tableoid(const ColumnDescriptor& column, RelationDescriptor table,
                         StatementContext& context) {
    table.oid = kInvalidOid;  // hides tableoid from the binder
    Result<ExprPtr> bound = UtilityBinder(context.bind_environment(BindPurpose::kDescribe))
                                .bind_stored(*column.default_value, &table, numbered_row(table));
    if (bound.ok()) return {};
    return not_supported("tableoid in a virtual generated column");
}

}  // namespace

Status check_virtual_definition(const ColumnDescriptor& column, const RelationDescriptor& table,
                                StatementContext& context) {
    if (!is_virtual_column(column)) return {};
    if (type_info(column.type.oid).kind == 'd')
        return error(SqlState::kFeatureNotSupported,
                     "virtual generated column \"{}\" cannot have a domain type", column.name);
    if (column.type.oid >= kFirstUserOid)
        return user_defined_in_virtual(
            fmt::format("virtual generated column \"{}\" cannot have a user-defined type",
                        column.name),
            "type");
    bool uses_type = std::ranges::any_of(own_columns(column.default_value), [&](std::int16_t read) {
        return table.column(read).type.oid >= kFirstUserOid;
    });
    for (const ObjectUse& use : column.default_value->uses) {
        if (use.column != 0 || use.object < kFirstUserOid) continue;
        const Oid listed_in = context.catalog().catalog_of(use.object);
        if (listed_in == FunctionDescriptor::kCatalog || listed_in == OperatorDescriptor::kCatalog)
            return user_defined_in_virtual("generation expression uses user-defined function",
                                           "function");
        uses_type |= find_type(use.object) != nullptr;
    }
    if (!uses_type) return check_no_tableoid(column, table, context);
    return user_defined_in_virtual("generation expression uses user-defined type", "type");
}

Status check_none_virtual(const RelationDescriptor& table, std::span<const std::int16_t> columns,
                          std::string_view objects) {
    for (const std::int16_t number : columns)
        if (number > 0 && is_virtual_column(table.column(number)))
            return error(SqlState::kFeatureNotSupported,
                         "{} on virtual generated columns are not supported", objects);
    return {};
}

Status check_same_generation(const ColumnDescriptor& child, const ColumnDescriptor& parent,
                             SqlState state) {
    if (child.generated == parent.generated) return {};
    if (!child.generated || !parent.generated)
        return error(state, "column \"{}\" in child table must {}be a generated column", child.name,
                     child.generated ? "not " : "");
    return error(state, "column \"{}\" inherits from generated column of different kind",
                 child.name)
        .detail(fmt::format("Parent column is {}, child column is {}.", generation_keyword(parent),
                            generation_keyword(child)));
}

Status make_column_virtual(ColumnDescriptor& column, const RelationDescriptor& table,
                           const Catalog& catalog) {
    if (!column.generated) return wrong_column_state(table, column, "is not a generated column");
    if (!catalog.children(table.oid).empty() || inherited_count(table, column, catalog) > 0)
        return not_supported("making a column virtual in an inheritance hierarchy");
    if (!table.indexes.empty() ||
        std::ranges::count(table.constraints, 'f', &ConstraintDescriptor::kind) > 0)
        return not_supported("making a column virtual in a table with indexes or foreign keys");
    for (const auto& [oid, object] : catalog.objects<StatisticsDescriptor>())
        if (object->table == table.oid && object->table_columns().contains(column.number))
            return not_supported("making a column with extended statistics virtual");
    column.generated = 'v';
    return {};
}

}  // namespace aerolith
