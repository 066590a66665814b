#pragma once

#include <cstddef>
#include <cstdint>

#include "txn/locks/lock_modes.h"

namespace aerolith {

/// Identifies a lockable object. A row is identified by a 64-bit hash of its key; see LockManager::row_tag().
struct LockTag {
    LockClass lock_class = LockClass::kRow;
    std::uint32_t high = 0;  ///< rows: the id of the index
    std::uint64_t low = 0;   ///< rows: hash of the key; relations: the oid
    bool operator==(const LockTag&) const = default;
};

struct LockTagHash {
    std::size_t operator()(const LockTag& tag) const {
        return (tag.low ^ tag.high * std::size_t{0x9E3779B97F4A7C15u}) +
               static_cast<std::size_t>(tag.lock_class);
    }
};

}  // namespace aerolith
