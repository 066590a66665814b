#pragma once

#include <span>
#include <string_view>

#include "catalog/virtual_table.h"

namespace aerolith {

class CatalogView;

/// Associates a system table with the function that produces its rows. The tables are defined in facts/tables.def. A
/// table without a TableSource is empty.
struct TableSource {
    std::string_view schema, table;
    Status (*produce)(SystemViewContext& context, const VirtualTable::Emit& emit);
};

/// A system view that is defined by a query over other system tables.
struct ViewSource {
    std::string_view schema, view, sql;
};

std::span<const ViewSource> view_sources();

/// The OID of the extension that owns the schema `aerolith` and its functions, in pg_extension and pg_depend, when
/// plpgsql is not installed.
inline constexpr Oid kAerolithExtension = 13099;
/// Returns the extension that the schema `aerolith` is reported to belong to, so that pg_dump does not dump it. This is
/// plpgsql while that is installed, because migration tools record every extension that they find.
Oid extension_of_server(CatalogView& session);

// Declares the produce_<table>() functions. Each is defined in the file of its table.
#define SOURCE(schema, table) Status produce_##table(SystemViewContext&, const VirtualTable::Emit&);
#include "sysviews/facts/sources.def"
#undef SOURCE

}  // namespace aerolith
