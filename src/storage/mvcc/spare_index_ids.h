#pragma once

#include <cstdint>
#include <optional>

namespace aerolith {

// A new index takes the next OID as its id, and so begins in the commit group that owns the unused keys. That group
// cannot hand them over while it is down. A second range of unused keys is therefore kept in a group on other nodes.
// See docs/internals/group-placement.md.

inline constexpr std::uint32_t kFirstSpareIndex = 1u << 30, kEndOfSpareIndexes = 1u << 31;

/// Returns whether `id` is reserved for spare_index(), and must not be used as an OID.
inline bool is_spare_index(std::int64_t id) {
    return id >= kFirstSpareIndex && id < kEndOfSpareIndexes && id % 2 == 1;
}

/// Returns the id in the spare range that can replace a new OID. Only the first 2^29 OIDs have one.
inline std::optional<std::uint32_t> spare_index(std::uint32_t oid) {
    if (oid >= (kEndOfSpareIndexes - kFirstSpareIndex) / 2) return std::nullopt;
    return kFirstSpareIndex + 2 * oid + 1;
}

}  // namespace aerolith
