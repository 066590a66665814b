#pragma once

#include "types/type.h"

namespace aerolith {

/// The function aerolith_is_block_sampled(percent), which implements TABLESAMPLE SYSTEM. It returns the same result for
/// each run of adjacent rows of a chunk. Although it is volatile, it can run on any thread and node.
inline constexpr Oid kBlockSampleFunction = 15944;

}  // namespace aerolith
