#pragma once

#include "catalog/virtual_table.h"

namespace aerolith {

/// Makes the rows of a system table cacheable across statements and sessions, by setting its cache key function
/// VirtualTable::version. Does so only if the rows depend on nothing but the catalog and the session's database, role,
/// search path and formatting settings.
void attach_row_version(VirtualTable& table);

}  // namespace aerolith
