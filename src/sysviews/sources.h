#pragma once

#include "catalog/filtered_source.h"
#include "catalog/virtual_table.h"

namespace aerolith {

class CatalogView;
class RowBuilder;

/// The OID of the extension that owns the schema `aerolith` and its functions, in pg_extension and pg_depend, when
/// plpgsql is not installed.
inline constexpr Oid kAerolithExtension = 13099;
/// Returns the extension that the schema `aerolith` is reported to belong to, so that pg_dump does not dump it. This is
/// plpgsql while that is installed, because migration tools record every extension that they find.
Oid extension_of_server(CatalogView& session);

// Declares the produce_<table>() functions. Each is defined in the file of its table.
#define SOURCE(schema, table) Status produce_##table(SystemViewContext&, RowBuilder&);
#define FILTERED_SOURCE(schema, table, oid_column, name_column) \
    Status produce_##table(SystemViewContext&, const ObjectFilter&, RowBuilder&);
#include "sysviews/facts/filtered_sources.def"
#include "sysviews/facts/sources.def"
#undef FILTERED_SOURCE
#undef SOURCE

}  // namespace aerolith
