#pragma once

#include <set>

#include "catalog/descriptors.h"
#include "common/result.h"

namespace aerolith {

class MvccStore;

/// Returns the key prefixes under which the relations and ledgers of all databases can have rows, according to the newest
/// catalog rows in `store`. Takes no snapshot and no locks.
Result<std::set<IndexId>> read_used_storages(MvccStore& store);

}  // namespace aerolith
