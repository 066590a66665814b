#pragma once

#include "catalog/citext/citext.h"
#include "catalog/hstore/hstore.h"
#include "functions/extensions/extensions.h"

namespace aerolith {

/// Returns the extensions that CREATE EXTENSION can install, other than plpgsql.
inline std::vector<AvailableExtension> available_extensions() {
    return {bloom_extension(),    btree_gin_extension(), btree_gist_extension(),
            citext_extension(),   hstore_extension(),    pg_stat_statements_extension(),
            pg_trgm_extension(),  pgcrypto_extension(),  unaccent_extension(),
            uuid_ossp_extension()};
}

/// Returns the entry for plpgsql, which is listed as an extension but is built into the server.
inline AvailableExtension plpgsql_extension() {
    return {"plpgsql", "1.0", "PL/pgSQL procedural language", {}};
}

}  // namespace aerolith
