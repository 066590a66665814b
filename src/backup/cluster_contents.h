#pragma once

#include <functional>

#include "catalog/catalog.h"
#include "txn/transaction.h"

namespace aerolith {

/// Of each database, as committed at the moment and with what the transaction has written.
Result<std::vector<CatalogPtr>> load_catalogs(Transaction& transaction, Timestamp moment);
/// Those that are not temporary, of all these databases, by their OIDs; each with its catalog.
std::vector<std::pair<RelationPtr, CatalogPtr>> lasting_relations(
    const std::vector<CatalogPtr>& catalogs);

/// `each` gives whether it wants more.
Status scan_entries(
    Transaction& transaction, const Snapshot& snapshot, const KeySpan& span, CancelToken& cancel,
    const std::function<Result<bool>(std::string_view key, std::string_view row)>& each);

}  // namespace aerolith
