#pragma once

#include "catalog/catalog.h"

namespace aerolith {

/// Returns the descriptor from which a statement takes the defaults of `table`. As in PostgreSQL 17, a column of a
/// partition that has no default draws from the identity sequence of the nearest ancestor. Returns `table` itself if it
/// has no such column.
RelationPtr with_ancestor_identities(const RelationPtr& table, const Catalog& catalog);

}  // namespace aerolith
