#pragma once

#include "ddl/catalog/catalog_view.h"

namespace aerolith {

/// Returns the schema that the qualifier of a name refers to, or null. pg_temp is the session's temporary schema.
/// Where the schema itself is the object of a statement, pg_temp is an ordinary name, as in PostgreSQL.
inline const SchemaDescriptor* find_qualifier(std::string_view name, CatalogView& view) {
    return view.catalog().find_schema(name == "pg_temp" ? view.temporary_schema_name() : name);
}

}  // namespace aerolith
