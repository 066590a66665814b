#pragma once

#include <string_view>

namespace aerolith {

/// A column of a system catalog that a superuser can change with UPDATE.
struct UpdatableCatalogColumn {
    std::string_view table;
    std::string_view key;  ///< the column with the OID of the object
    std::string_view name, type;
};

/// The columns that migrations and test tools commonly update. Their names are distinct, and
/// features/catalog_functions/catalog_updates.cpp implements each of them.
inline constexpr UpdatableCatalogColumn kUpdatableCatalogColumns[] = {
    {"pg_class", "oid", "relpages", "int4"},
    {"pg_class", "oid", "reltuples", "float4"},
    {"pg_constraint", "oid", "convalidated", "bool"},
    {"pg_database", "oid", "datallowconn", "bool"},
    {"pg_database", "oid", "datconnlimit", "int4"},
    {"pg_database", "oid", "datistemplate", "bool"},
    {"pg_index", "indexrelid", "indisready", "bool"},
};

}  // namespace aerolith
