#pragma once

#include "catalog/catalog.h"

namespace aerolith {

/// A system catalog in which a locking clause, such as FOR UPDATE, locks the stored descriptor of each row's object.
struct LockableCatalog {
    std::string_view table;  ///< its first column has the OID of the object
    char object_class;       ///< the descriptor's ObjectClass
};

inline constexpr LockableCatalog kLockableCatalogs[] = {
    {"pg_attribute", 'r'},
    {"pg_authid", 'u'},
    {"pg_class", 'r'},
    {"pg_database", 'd'},
    {"pg_index", 'r'},
    {"pg_namespace", 's'},
    {"pg_proc", FunctionDescriptor::kClass},
    {"pg_type", TypeDescriptor::kClass},
};

/// Returns the entry for a table of pg_catalog, or null if its rows cannot be locked.
inline const LockableCatalog* find_lockable_catalog(std::string_view table) {
    for (const LockableCatalog& each : kLockableCatalogs)
        if (each.table == table) return &each;
    return nullptr;
}

}  // namespace aerolith
