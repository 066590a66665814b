#pragma once

#include <functional>

#include "catalog/catalog.h"

namespace aerolith {

/// The newest catalog for a transaction whose snapshot is older: indexes that `then`, the catalog
/// of the snapshot's time, has not are marked as too new to be read.
CatalogPtr for_older_snapshot(const CatalogPtr& newest, const Catalog& then);

/// The same for a statement that only reads: tables that were truncated or written anew since have
/// the rows they had, unless the transaction itself `has_written` to them.
CatalogPtr for_past(const CatalogPtr& newest, const Catalog& then,
                    const std::function<bool(const RelationDescriptor&)>& has_written);

/// For who has asked for that moment. 42P01: the table was not there; 0A000: other tables than now were its
/// children. One that was made since is merely empty.
Status check_has_past(const RelationDescriptor& table, const Catalog& newest, const Catalog& then);

}  // namespace aerolith
