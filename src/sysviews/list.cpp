#include "sysviews/list.h"

#include <algorithm>
#include <sstream>

#include "catalog/catalog.h"
#include "catalog/system_row_types.h"
#include "sysviews/facts.h"
#include "sysviews/filtered_sources.h"
#include "sysviews/fixed_rows.h"
#include "sysviews/row_versions.h"
#include "sysviews/sources.h"

namespace aerolith {
namespace {

constexpr TableSource kTableSources[] = {
#define SOURCE(schema, table) {#schema, #table, produce_##table},
#include "sysviews/facts/sources.def"
#undef SOURCE
};

struct KeyFact {
    Oid oid;
    std::string_view name;
    Oid table;
    char kind;
    const char* columns;
};
constexpr KeyFact kKeys[] = {
#define KEY(...) {__VA_ARGS__},
#include "postgresql/keys.def"
#undef KEY
};

RelationDescriptor described(const SystemTableDef& fact) {
    RelationDescriptor table;
    table.oid = fact.oid;
    table.schema = kPgCatalogSchema;
    table.name = fact.name;
    table.owner = kBootstrapRole;
    for (const SystemColumnDef& known : fact.columns) {
        ColumnDescriptor& column = table.columns.emplace_back();
        column.number = static_cast<std::int16_t>(table.columns.size());
        column.name = known.name;
        column.type = known.type;
    }
    return table;
}

Catalog describe_keys() {
    std::map<Oid, RelationDescriptor> tables;
    for (const KeyFact& key : kKeys) {
        if (!tables.contains(key.table))
            tables[key.table] = described(*find_system_table_def(key.table));
        RelationDescriptor& table = tables[key.table];
        IndexDescriptor& index = table.indexes.emplace_back();
        index.oid = key.oid;
        index.name = key.name;
        index.unique = true;
        index.primary = key.kind == 'p';
        std::istringstream numbers(key.columns);
        for (std::int16_t number = 0; numbers >> number;) {
            IndexColumn& column = index.columns.emplace_back();
            column.number = number;
            column.type = table.column(number).type;
        }
    }
    Catalog keys;
    for (auto& [oid, table] : tables)
        keys.add(std::make_shared<const RelationDescriptor>(std::move(table)));
    return keys;
}

Status produce_nothing(SystemViewContext&, const VirtualTable::Emit&) {
    return {};
}

void attach_source(VirtualTable& table) {
    const ViewProducer fixed = fixed_rows_of(table.schema, table.name);
    table.produce = fixed ? fixed : produce_nothing;
    for (const TableSource& source : kTableSources) {
        if (source.table == table.name && source.schema == table.schema)
            table.produce = source.produce;
    }
    for (const ViewSource& source : view_sources()) {
        if (source.view == table.name && source.schema == table.schema) table.view_sql = source.sql;
    }
}

}  // namespace

void install_system_views() {
    std::vector<VirtualTable> tables;
    for (const SystemTableDef& fact : system_table_defs()) {
        VirtualTable table;
        table.oid = fact.oid;
        table.schema = fact.schema;
        table.name = fact.name;
        for (const SystemColumnDef& column : fact.columns)
            table.columns.push_back({std::string(column.name), column.type});
        table.is_view = fact.kind == 'v';
        attach_source(table);
        attach_filtered_source(table);
        attach_row_version(table);
        tables.push_back(std::move(table));
    }
    VirtualTables::install(std::move(tables), describe_keys());
    publish_system_row_types();
}

}  // namespace aerolith
