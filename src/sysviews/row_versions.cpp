#include "sysviews/row_versions.h"

#include <algorithm>

#include "session/system_view_context.h"

namespace aerolith {
namespace {

std::string catalog_version(SystemViewContext& context) {
    return fmt::format("{} {}", context.session.catalog().number(), context.session.database());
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

constexpr std::string_view kCatalogOnlyTables[] = {
    "pg_aggregate", "pg_attrdef",  "pg_attribute", "pg_cast",     "pg_class",
    "pg_depend",    "pg_enum",     "pg_index",     "pg_inherits", "pg_namespace",
    "pg_opclass",   "pg_operator", "pg_opfamily",  "pg_policy",   "pg_partitioned_table",
    "pg_proc",      "pg_sequence", "pg_trigger",   "pg_collation"};

constexpr std::string_view kSessionTables[] = {"pg_constraint", "pg_rewrite", "pg_type"};

}  // namespace

void attach_row_version(VirtualTable& table) {
    const bool is_catalog = table.schema == "pg_catalog";
    if (is_catalog && std::ranges::count(kCatalogOnlyTables, table.name) > 0)
        table.version = catalog_version;
    else if (is_catalog ? std::ranges::count(kSessionTables, table.name) > 0
                        : table.schema == "information_schema")
        table.version = session_version;
}

}  // namespace aerolith
