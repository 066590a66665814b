#include "sysviews/list.h"

#include <algorithm>
#include <sstream>

#include "catalog/catalog.h"
#include "catalog/languages.h"
#include "catalog/system_row_types.h"
#include "catalog/virtual_table.h"
#include "common/name_list.h"
#include "session/system_view_context.h"
#include "sysviews/announced_version.h"
#include "sysviews/facts.h"
#include "sysviews/fixed_rows.h"
#include "sysviews/row_builder.h"
#include "sysviews/sources.h"

namespace aerolith {
namespace {

std::string catalog_version(SystemViewContext& context) {
    return fmt::format("{} {} {}", context.session.catalog().number(), context.session.database(),
                       announced_version(context.session));
}

/// For rows that are filtered by the role's privileges, or that contain formatted names and constants.
std::string session_version(SystemViewContext& context) {
    CatalogView& session = context.session;
    const FormatSettings& format = session.format();
    return fmt::format("{} {} {} {} {} {} {} {} {} {}", catalog_version(context),
                       session.current_role(), fmt::join(session.search_path(), ","),
                       static_cast<int>(format.date_style), static_cast<int>(format.date_order),
                       static_cast<int>(format.interval_style),
                       static_cast<int>(format.bytea_output), format.extra_float_digits,
                       format.quotes_all_names, format.time_zone_name);
}

/// The rows of pg_proc depend on the role only if a routine has a private body.
std::string routines_version(SystemViewContext& context) {
    CatalogView& session = context.session;
    for (const auto& [oid, routine] : session.catalog().routines())
        if (routine->is_self_contained() && language_of(routine->descriptor).has_private_bodies)
            return fmt::format("{} {}", catalog_version(context), session.current_role());
    return catalog_version(context);
}

constexpr std::string_view kCatalogOnlyTables[] = {
    "pg_aggregate", "pg_attrdef",  "pg_attribute", "pg_cast",     "pg_class",
    "pg_depend",    "pg_enum",     "pg_index",     "pg_inherits", "pg_namespace",
    "pg_opclass",   "pg_operator", "pg_opfamily",  "pg_policy",   "pg_partitioned_table",
    "pg_sequence",  "pg_trigger",  "pg_collation"};

constexpr std::string_view kSessionTables[] = {"pg_constraint", "pg_rewrite", "pg_type"};

/// Makes the rows of a system table cacheable across statements and sessions, by setting its cache key function
/// VirtualTable::version. Does so only if the rows depend on nothing but the catalog and the session's database, role,
/// search path, announced version and formatting settings.
void attach_row_version(VirtualTable& table) {
    const bool is_catalog = table.schema == "pg_catalog";
    if (is_catalog && table.name == "pg_proc")
        table.version = routines_version;
    else if (is_catalog && std::ranges::count(kCatalogOnlyTables, table.name) > 0)
        table.version = catalog_version;
    else if (is_catalog ? std::ranges::count(kSessionTables, table.name) > 0
                        : table.schema == "information_schema")
        table.version = session_version;
}

/// Associates a system table with the function that produces its rows. The tables are defined in facts/tables.def. A
/// table without a source or fixed rows is empty.
struct TableSource {
    std::string_view schema, table;
    Status (*produce)(SystemViewContext& context, RowBuilder& row);
};

constexpr TableSource kTableSources[] = {
#define SOURCE(schema, table) {#schema, #table, produce_##table},
#include "sysviews/facts/sources.def"
#undef SOURCE
};

/// A TableSource that can skip objects.
struct FilteredTableSource {
    std::string_view schema, table, oid_column, name_column;
    Status (*produce)(SystemViewContext& context, const ObjectFilter& filter, RowBuilder& row);

    Status operator()(SystemViewContext& context, const ObjectFilter& filter,
                      const VirtualTable::Emit& emit) const {
        RowBuilder row(schema, table, emit);
        return produce(context, filter, row);
    }
};

constexpr FilteredTableSource kFilteredSources[] = {
#define FILTERED_SOURCE(schema, table, oid_column, name_column) \
    {#schema, #table, oid_column, name_column, produce_##table},
#include "sysviews/facts/filtered_sources.def"
#undef FILTERED_SOURCE
};

/// A system view that is defined by a query over other system tables.
struct ViewSource {
    std::string_view schema, view, sql;
};

constexpr ViewSource kViews[] = {
#define VIEW(schema, view, sql) {schema, view, sql},
#include "postgresql/views.def"
#include "sysviews/facts/views.def"
#undef VIEW
};

struct AddedColumn {
    std::string_view views, name, expression;
};

constexpr AddedColumn kAddedColumns[] = {
#define ADDED_COLUMN(views, name, expression) {views, name, expression},
#include "sysviews/facts/added_columns.def"
#undef ADDED_COLUMN
};

/// Returns the query of a view, given one that lacks the view's kAddedColumns.
std::string with_added_columns(const VirtualTable& view, std::string_view sql) {
    std::map<std::string_view, std::string_view> added;
    for (const AddedColumn& column : kAddedColumns)
        if (std::ranges::count(split_names(column.views), view.name) > 0)
            added[column.name] = column.expression;
    if (added.empty()) return std::string(sql);
    std::vector<std::string> items;
    for (const VirtualTable::Column& column : view.columns)
        items.push_back(added.contains(column.name)
                            ? fmt::format("{} AS {}", added[column.name], column.name)
                            : column.name);
    return fmt::format("SELECT {} FROM ({}) counters", fmt::join(items, ", "), sql);
}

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
        std::istringstream names(key.columns);
        for (std::string name; names >> name;) {
            IndexColumn& column = index.columns.emplace_back();
            column.number = table.find_column(name)->number;
            column.type = table.column(column.number).type;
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

void attach_producer(VirtualTable& table, const TableSource& source) {
    table.produce = [source](SystemViewContext& context, const VirtualTable::Emit& emit) {
        RowBuilder row(source.schema, source.table, emit);
        return source.produce(context, row);
    };
}

std::int16_t system_column_number(const VirtualTable& table, std::string_view name) {
    const auto found = std::ranges::find(table.columns, name, &VirtualTable::Column::name);
    return static_cast<std::int16_t>(
        found == table.columns.end() ? 0 : found - table.columns.begin() + 1);
}

void attach_producer(VirtualTable& table, const FilteredTableSource& source) {
    table.produce = [&source](SystemViewContext& context, const VirtualTable::Emit& emit) {
        return source(context, {}, emit);
    };
    const auto open = [&source](SystemViewContext& context) -> FilteredSource::Reader {
        SessionCatalog& state = context.session.catalog_state();
        return [&source, &context, &state, catalog = state.current(), path = state.search_path()](
                   const ObjectFilter& filter, const VirtualTable::Emit& emit) {
            const auto current_catalog = state.replaced_by(catalog);
            const auto current_path = state.with_search_path(path);
            return source(context, filter, emit);
        };
    };
    FilteredSource::install(table.oid, {system_column_number(table, source.oid_column),
                                        system_column_number(table, source.name_column), open});
}

void attach_source(VirtualTable& table, const SystemTableDef& fact) {
    const auto produce_fixed = [](SystemViewContext&, RowBuilder& row) {
        return emit_fixed_rows(row);
    };
    table.produce = produce_nothing;
    if (has_fixed_rows(table))
        attach_producer(table, TableSource{fact.schema, fact.name, produce_fixed});
    for (const TableSource& source : kTableSources) {
        if (source.table == table.name && source.schema == table.schema)
            attach_producer(table, source);
    }
    for (const FilteredTableSource& source : kFilteredSources) {
        if (source.table == table.name && source.schema == table.schema)
            attach_producer(table, source);
    }
    for (const ViewSource& source : kViews) {
        if (source.view == table.name && source.schema == table.schema)
            table.view_sql = with_added_columns(table, source.sql);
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
        attach_source(table, fact);
        attach_row_version(table);
        tables.push_back(std::move(table));
    }
    VirtualTables::install(std::move(tables), describe_keys());
    publish_system_row_types();
}

}  // namespace aerolith
