#pragma once

#include <array>
#include <cstdint>

#include "txn/locks/lock_modes.h"

namespace aerolith {

/// A set of lock modes; bit n stands for mode n.
using LockMask = std::uint16_t;

constexpr LockMask lock_bit(std::uint8_t mode) {
    return static_cast<LockMask>(1u << mode);
}

template <class... Mode>
constexpr LockMask lock_bits(Mode... mode) {
    return static_cast<LockMask>((lock_bit(static_cast<std::uint8_t>(mode)) | ... | 0));
}

/// For each requested mode, the modes that conflict with it (PostgreSQL manual, tables 13.2 and 13.3).
inline constexpr std::array<LockMask, 9> kRelationConflicts = {
    0,
    lock_bits(8),
    lock_bits(7, 8),
    lock_bits(5, 6, 7, 8),
    lock_bits(4, 5, 6, 7, 8),
    lock_bits(3, 4, 6, 7, 8),
    lock_bits(3, 4, 5, 6, 7, 8),
    lock_bits(2, 3, 4, 5, 6, 7, 8),
    lock_bits(1, 2, 3, 4, 5, 6, 7, 8),
};
inline constexpr std::array<LockMask, 9> kRowConflicts = {
    0, lock_bits(4), lock_bits(3, 4), lock_bits(2, 3, 4), lock_bits(1, 2, 3, 4), 0, 0, 0, 0,
};

constexpr LockMask lock_conflicts(LockClass lock_class, std::uint8_t mode) {
    return lock_class == LockClass::kRow ? kRowConflicts[mode] : kRelationConflicts[mode];
}

/// ACCESS SHARE, ROW SHARE and ROW EXCLUSIVE. They do not conflict with each other, so relation locks in these modes
/// can use the fast path.
inline constexpr LockMask kWeakModes = lock_bits(1, 2, 3);
/// The modes that conflict with at least one of kWeakModes.
inline constexpr LockMask kStrongModes = lock_bits(5, 6, 7, 8);

}  // namespace aerolith
