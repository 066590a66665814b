#include "ddl/tables/stored_type.h"

#include <fmt/ranges.h>

#include "ddl/alter_table/table_alteration.h"
#include "ddl/names.h"
#include "ddl/tables/parents.h"
#include "functions/text/text_functions.h"
#include "planner/deparse/catalog_names.h"
#include "types/user_defined/type_nesting.h"

namespace aerolith {
namespace {

struct StoringColumn {
    RelationPtr table;
    const ColumnDescriptor* column;

    std::string name() const { return table->name + "." + column->name; }
};

std::vector<StoringColumn> columns_storing(Oid type, const Catalog& catalog) {
    std::vector<StoringColumn> found;
    for (const auto& [oid, relation] : catalog.relations())
        for (const ColumnDescriptor& column : relation->columns)
            if (!column.dropped && relation->has_rows() && type_contains(column.type.oid, type))
                found.push_back({relation, &column});
    return found;
}

/// Returns "index.expr" for an index that stores computed values of `type`, or an empty string.
std::string index_expression_storing(Oid type, const Catalog& catalog) {
    for (const auto& [oid, relation] : catalog.relations())
        for (const IndexDescriptor& index : relation->indexes)
            for (const IndexColumn& key : index.columns)
                if (key.expression && type_contains(key.type.oid, type))
                    return index.name + ".expr";
    return {};
}

bool can_widen(const StoringColumn& place, Oid type, const Catalog& catalog) {
    const auto& [table, column] = place;
    const IndexDescriptor* key = table->primary_key();
    return column->type.oid == type && !column->default_value && !column->missing_value &&
           table->kind == RelationKind::kTable && table->parents.empty() && !table->partition_key &&
           catalog.children(table->oid).empty() &&
           !(key && std::ranges::count(key->columns, column->number, &IndexColumn::number) > 0);
}

}  // namespace

std::string column_storing(Oid type, const Catalog& catalog) {
    const std::vector<StoringColumn> found = columns_storing(type, catalog);
    return found.empty() ? index_expression_storing(type, catalog) : found.front().name();
}

std::string column_blocking_widening(Oid type, const Catalog& catalog) {
    for (const StoringColumn& place : columns_storing(type, catalog))
        if (!can_widen(place, type, catalog)) return place.name();
    return index_expression_storing(type, catalog);
}

Status widen_stored_values(Oid type, std::span<const ColumnDescriptor> had, std::size_t added,
                           StatementContext& context) {
    // Convert all columns of a table in one pass, so that none is copied in its old layout.
    std::map<Oid, std::vector<std::string>> commands;
    const CatalogNames names{context.catalog(), {}};
    for (const auto& [table, column] : columns_storing(type, context.catalog())) {
        const std::string name = quoted_name(column->name);
        std::vector<std::string> fields;
        for (const ColumnDescriptor& field : had)
            if (!field.dropped)
                fields.push_back(fmt::format("({}).{}", name, quoted_name(field.name)));
        fields.insert(fields.end(), added, "NULL");
        commands[table->oid].push_back(
            fmt::format("ALTER {0} TYPE {1} USING CASE WHEN pg_catalog.num_nulls({0}) = 0 THEN "
                        "ROW({2})::{1} END",
                        name, names.type({type}), fmt::join(fields, ", ")));
    }
    for (const auto& [oid, each] : commands) {
        TRY(lock_with_descendants(oid, RelationLockMode::kAccessExclusive, context));
        const RelationPtr table = context.catalog().relation(oid);
        if (!table) continue;
        TRY(require_unused(*table, "ALTER TABLE", context));
        Parser parser;
        const RawStatement parsed =
            TRY(parser.parse(fmt::format("ALTER TABLE t {}", fmt::join(each, ", ")))).front();
        Status done =
            TableAlteration(table, context).apply(parsed.statement->as<ast::AlterTableStatement>());
        if (!done.ok()) return without_position(done.take_error());
    }
    return {};
}

}  // namespace aerolith
