#pragma once

#include <functional>

#include "catalog/catalog.h"

namespace aerolith {

/// Adapts the newest catalog for a transaction with an older snapshot. `then` is the catalog as of that snapshot.
/// Indexes that are missing from `then` are marked `too_new`, so that they are not read.
CatalogPtr catalog_for_older_snapshot(const CatalogPtr& newest, const Catalog& then);

/// Like catalog_for_older_snapshot(), but for a read-only statement. Tables that were truncated or rewritten since the
/// older catalog `then` point to their old storage, unless `has_written` reports that the transaction has written to
/// them.
CatalogPtr catalog_as_of(const CatalogPtr& newest, const Catalog& then,
                         const std::function<bool(const RelationDescriptor&)>& has_written);

/// Checks that a query can read `table` at the past timestamp of the catalog `then`. Fails with 42P01 if the table did
/// not exist yet, and with 0A000 if it had different children. A child table created later is not an error and reads as
/// empty.
Status check_readable_as_of(const RelationDescriptor& table, const Catalog& newest,
                            const Catalog& then);

}  // namespace aerolith
