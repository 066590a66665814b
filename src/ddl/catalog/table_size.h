#pragma once

#include <cstdint>

#include "ddl/catalog/catalog_view.h"

namespace aerolith {

/// Returns the estimated size of the table's rows in bytes, including all commits that the session has seen.
std::uint64_t table_bytes(const RelationDescriptor& table, CatalogView& context);

/// Returns table_bytes() in blocks of 8 kB, the unit of PostgreSQL's views, rounded up.
inline std::uint64_t table_blocks(const RelationDescriptor& table, CatalogView& context) {
    return (table_bytes(table, context) + 8191) / 8192;
}

}  // namespace aerolith
