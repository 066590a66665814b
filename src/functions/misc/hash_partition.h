#pragma once

#include "common/result.h"
#include "types/value.h"

namespace aerolith {

/// satisfies_hash_partition(table, modulus, remainder, keys ...)
inline constexpr Oid kSatisfiesHashPartition = 5028;

/// Returns the hash of a partition key of one column; the partition is its remainder. Fails for a
/// type without a hash.
Result<std::uint64_t> partition_hash(const Value& key);

}  // namespace aerolith
