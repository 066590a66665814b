#pragma once

#include "catalog/citext/citext.h"
#include "catalog/hstore/hstore.h"
#include "functions/extensions/extensions.h"

namespace aerolith {

inline std::vector<AvailableExtension> available_extensions() {
    return {bloom_extension(),    btree_gin_extension(), btree_gist_extension(),
            citext_extension(),   hstore_extension(),    pg_stat_statements_extension(),
            pg_trgm_extension(),  pgcrypto_extension(),  unaccent_extension(),
            uuid_ossp_extension()};
}

/// Listed with them, but part of the server.
inline AvailableExtension plpgsql_extension() {
    return {"plpgsql", "1.0", "PL/pgSQL procedural language", {}};
}

}  // namespace aerolith
