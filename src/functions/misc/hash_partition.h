#pragma once

#include "common/result.h"
#include "types/value.h"

namespace aerolith {

/// OID of satisfies_hash_partition(table, modulus, remainder, keys...).
inline constexpr Oid kSatisfiesHashPartition = 5028;

/// Returns the hash of a single-column partition key, or 0 for NULL. The hash modulo the partition modulus selects the
/// partition. Fails with 42883 if the type has no hash function.
Result<std::uint64_t> partition_hash(const Value& key);

}  // namespace aerolith
