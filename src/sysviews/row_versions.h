#pragma once

#include "catalog/virtual_table.h"

namespace aerolith {

/// Sets VirtualTable::version if the table's rows depend only on the catalog and on known parts of
/// the session, so that statements and sessions can share them.
void attach_row_version(VirtualTable& table);

}  // namespace aerolith
