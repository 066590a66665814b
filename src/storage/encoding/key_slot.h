#pragma once

#include <cstdint>
#include <string_view>

namespace aerolith {

// Key format of hash-sharded tables. This on-disk format must never change.
//
//   key  = index id (u32 big endian) slot (u16 big endian) column*
//   slot = the upper 16 bits of h, where h is FNV-1a (64 bit) of the columns' bytes, finalized with:
//          h ^= h >> 33; h *= FF51AFD7ED558CCD; h ^= h >> 33; h *= C4CEB9FE1A85EC53; h ^= h >> 33
//
// Values that are equal in SQL have the same key encoding, and therefore the same slot.

inline constexpr std::uint32_t kSlotCount = 1u << 16;
/// The ID that table descriptors store for the hash function of key_slot().
inline constexpr std::uint8_t kSlotHash = 1;

/// Returns the hash slot of a key. `columns` is the encoded key without the index ID and slot.
std::uint16_t key_slot(std::string_view columns);

}  // namespace aerolith
