#pragma once

#include "storage/mvcc_store.h"

namespace aerolith {

/// Those whose rows are still kept for older snapshots, each with the commit that has dropped it.
Result<std::multimap<std::uint32_t, Timestamp>> read_dropped_indexes(MvccStore& store);

}  // namespace aerolith
