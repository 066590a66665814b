#pragma once

#include "common/result.h"
#include "types/value.h"

namespace aerolith {

/// OID of satisfies_hash_partition(table, modulus, remainder, keys...).
inline constexpr Oid kSatisfiesHashPartition = 5028;

/// OID of the variant of satisfies_hash_partition() that needs no catalog, for keys with the default operator classes.
inline constexpr Oid kInHashPartition = 15787;
/// The second argument of the hash function of a partition key.
inline constexpr std::uint64_t kPartitionHashSeed = 0x7A5B22367996DCFD;

/// Returns the hash of a non-NULL value of a base type. Fails with 42883 if the type has no hash function.
Result<std::uint64_t> partition_column_hash(Oid type, Datum value);
/// Adds the hash of the next non-NULL key column to `hash`, which starts at 0.
constexpr std::uint64_t combine_key_hashes(std::uint64_t hash, std::uint64_t next) {
    return hash ^ (next + 0x49a0f4dd15e5a8e3 + (hash << 54) + (hash >> 7));
}
/// Fails with 22023 unless 0 <= remainder < modulus.
Status check_hash_bound(std::int32_t modulus, std::int32_t remainder);

/// Returns the hash of a single-column partition key, or 0 for NULL. The hash modulo the partition modulus selects the
/// partition. Fails with 42883 if the type has no hash function.
Result<std::uint64_t> partition_hash(const Value& key);

}  // namespace aerolith
