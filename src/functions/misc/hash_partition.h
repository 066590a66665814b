#pragma once

#include "common/oid.h"

namespace aerolith {

/// satisfies_hash_partition(table, modulus, remainder, keys ...)
inline constexpr Oid kSatisfiesHashPartition = 5028;

}  // namespace aerolith
