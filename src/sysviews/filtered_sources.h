#pragma once

#include "catalog/filtered_source.h"

namespace aerolith {

/// Sets `table.produce` and installs its FilteredSource, if facts/filtered_sources.def lists the table.
void attach_filtered_source(VirtualTable& table);

// Declares the produce_<table>() functions. Each is defined in the file of its table.
#define FILTERED_SOURCE(schema, table, oid_column, name_column) \
    Status produce_##table(SystemViewContext&, const ObjectFilter&, const VirtualTable::Emit&);
#include "sysviews/facts/filtered_sources.def"
#undef FILTERED_SOURCE

}  // namespace aerolith
