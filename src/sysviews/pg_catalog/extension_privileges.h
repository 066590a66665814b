#pragma once

#include "ddl/catalog/catalog_view.h"
#include "sysviews/row_builder.h"

namespace aerolith {

/// Emits the rows of pg_init_privs for the members of built-in extensions. pg_dump writes only the difference from
/// these privileges, and would otherwise lose a REVOKE of something that the extension's script grants.
Status emit_extension_privileges(RowBuilder& row, CatalogView& session);

}  // namespace aerolith
