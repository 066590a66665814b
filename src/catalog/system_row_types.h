#pragma once

#include "catalog/virtual_table.h"

// The row types of the system tables and views, as in RETURNS SETOF pg_stat_activity or pg_class%ROWTYPE. They have no
// descriptors, and never change.
namespace aerolith {

/// Registers the row type and the array type of every installed VirtualTable. Call once, before the first session.
void publish_system_row_types();
/// Returns the row type of the VirtualTable with the OID `table`.
Oid system_row_type(Oid table);
/// Returns the table whose row type is `type`, or null.
const VirtualTable* system_table_of_type(Oid type);

}  // namespace aerolith
