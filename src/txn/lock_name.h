#pragma once

#include <vector>

#include "txn/lock_owner.h"

namespace aerolith {

/// A lock as one node names it to another, and as it is kept of prepared transactions: never
/// change.
struct LockName {
    LockClass lock_class = LockClass::kRow;
    std::uint32_t high = 0;
    std::uint64_t low = 0;
    std::uint8_t mode = 0;

    LockName() = default;
    LockName(const LockTag& tag, std::uint8_t mode)
        : lock_class(tag.lock_class), high(tag.high), low(tag.low), mode(mode) {}
    bool operator==(const LockName&) const = default;
    LockTag tag() const { return {lock_class, high, low}; }
    /// Whether the lock table knows such a thing.
    bool valid() const {
        return lock_class <= LockClass::kAdvisory && mode >= 1 &&
               mode <= (lock_class == LockClass::kRow ? 4 : 8);
    }
    void fields(auto& archive) { archive(lock_class, high, low, mode); }
};

/// Returns the locks that the owner's transaction has in memory, by acquisition, in their order.
/// REQUIRES: nobody changes its lists meanwhile.
std::vector<std::vector<LockName>> acquired_locks(const LockOwner& owner);
/// The same without saying what was acquired together.
std::vector<LockName> held_locks(const LockOwner& owner);

}  // namespace aerolith
