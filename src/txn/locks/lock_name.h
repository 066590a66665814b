#pragma once

#include <string>
#include <vector>

#include "txn/locks/lock_owner.h"

namespace aerolith {

/// The serializable form of a lock (tag and mode). It is sent between nodes and stored with prepared transactions, so
/// the format must not change.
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
    /// Returns whether the class and the mode are in the range that the lock table supports.
    bool valid() const {
        return lock_class <= LockClass::kAdvisory && mode >= 1 &&
               mode <= (lock_class == LockClass::kRow ? 4 : 8);
    }
    void fields(auto& archive) { archive(lock_class, high, low, mode); }
};

/// Returns the mode and the object as worded in messages, such as "ShareLock on relation 16384 of database 5".
std::string describe_lock(const LockName& lock, Oid database);

/// Returns the in-memory locks of the owner's transaction, grouped by acquisition, oldest first.
/// REQUIRES: the owner's locks are not modified concurrently.
std::vector<std::vector<LockName>> acquired_locks(const LockOwner& owner);
/// Returns the in-memory locks of the owner's transaction as a flat list.
/// REQUIRES: the owner's locks are not modified concurrently.
std::vector<LockName> held_locks(const LockOwner& owner);

}  // namespace aerolith
