#pragma once

#include "catalog/catalog.h"

namespace aerolith {

/// Returns `stored`, the tablespace of a table, index or database, or kInvalidOid if it does not exist. A database that
/// is restored from another cluster's backup can name such a tablespace.
inline Oid existing_tablespace(Oid stored, const Catalog& catalog) {
    return stored == kDefaultTablespace || catalog.objects<TablespaceDescriptor>().find(stored)
               ? stored
               : kInvalidOid;
}

/// Returns pg_database.dattablespace.
inline Oid database_tablespace(Oid database, const Catalog& catalog) {
    const Oid own = existing_tablespace(catalog.databases().at(database)->tablespace, catalog);
    return own == kInvalidOid ? kDefaultTablespace : own;
}

/// Returns the OID of a built-in or user-defined tablespace, or kInvalidOid if there is none.
inline Oid find_tablespace(std::string_view name, const Catalog& catalog) {
    if (name == "pg_default") return kDefaultTablespace;
    if (name == "pg_global") return kGlobalTablespace;
    const auto found = catalog.objects<TablespaceDescriptor>().find(kInvalidOid, name);
    return found ? found->oid : kInvalidOid;
}

}  // namespace aerolith
