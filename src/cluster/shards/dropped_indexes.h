#pragma once

#include "cluster/shards/span_set.h"
#include "storage/mvcc/mvcc_store.h"

namespace aerolith {

/// Returns the dropped indexes whose rows are still kept for older snapshots, as a map from index id to the timestamp
/// of the commit that dropped the index.
Result<std::multimap<std::uint32_t, Timestamp>> read_dropped_indexes(MvccStore& store);
/// Returns the keys of the indexes whose rows have been purged.
Result<SpanSet> read_purged_keys(MvccStore& store);

}  // namespace aerolith
