#pragma once

#include <span>
#include <string_view>

#include "common/oid.h"
#include "types/type.h"

namespace aerolith {

/// The definition of a system table's column, from facts/tables.def.
struct SystemColumnDef {
    std::string_view name;
    Type type;
    bool not_null;
};

/// The definition of a system table or view.
struct SystemTableDef {
    Oid oid;
    std::string_view schema, name;
    char kind;  // pg_class.relkind
    std::span<const SystemColumnDef> columns;
};

std::span<const SystemTableDef> system_table_defs();
/// Returns system_table_defs() with the schemas and names under which the catalog lists them; see kListedViewPrefix.
std::span<const SystemTableDef> listed_system_tables();
/// Returns the system table or view with this OID, or nullptr if there is none.
const SystemTableDef* find_system_table_def(Oid oid);
/// Returns the type that the catalog reports for `column`. For a column in information_schema, this is a domain over
/// the type in which its values are produced.
Type declared_type(const SystemTableDef& table, const SystemColumnDef& column);
/// Returns whether a column of a system table is declared NOT NULL. Returns false for an unknown table or column.
bool is_not_null(Oid table, std::string_view column);

}  // namespace aerolith
