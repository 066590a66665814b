#pragma once

#include "storage/mvcc/mvcc_store.h"

namespace aerolith {

/// Returns the dropped indexes whose rows are still kept for older snapshots, as a map from index id to the timestamp
/// of the commit that dropped the index.
Result<std::multimap<std::uint32_t, Timestamp>> read_dropped_indexes(MvccStore& store);

}  // namespace aerolith
