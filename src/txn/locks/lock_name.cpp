#include "txn/locks/lock_name.h"

#include <algorithm>
#include <bit>

#include "txn/locks/advisory_tag.h"

namespace aerolith {

std::string describe_lock(const LockName& lock, Oid database) {
    if (lock.lock_class == LockClass::kRow) {
        const bool is_shared = lock.mode <= static_cast<std::uint8_t>(RowLockMode::kShare);
        return fmt::format("{} on tuple of database {}", is_shared ? "ShareLock" : "ExclusiveLock",
                           database);
    }
    const std::string_view mode = relation_lock_name(static_cast<RelationLockMode>(lock.mode));
    if (lock.lock_class == LockClass::kRelation)
        return fmt::format("{} on relation {} of database {}", mode, lock.low, database);
    if (lock.lock_class == LockClass::kObject)
        return fmt::format("{} on object {} of class {} of database {}", mode,
                           lock.low & 0xFFFFFFFF, lock.high, lock.low >> 32);
    return fmt::format("{} on advisory lock [{},{},{},{}]", mode, advisory_database(lock.high),
                       lock.low >> 32, lock.low & 0xFFFFFFFF, advisory_numbers(lock.high));
}

std::vector<std::vector<LockName>> acquired_locks(const LockOwner& owner) {
    constexpr auto kForUpdate = static_cast<std::uint8_t>(RowLockMode::kUpdate);
    std::vector<std::vector<LockName>> result;
    auto next_claim = owner.claimed_.in_order.begin();
    for (const LockOwner::Held& held : owner.held_) {
        std::vector<LockName>& locks = result.emplace_back();
        if (held.place == LockOwner::Place::kClaims) {
            for (std::uint64_t left = held.tag.low; left > 0; --left)
                locks.emplace_back(LockTag{LockClass::kRow, held.tag.high, *next_claim++},
                                   kForUpdate);
        } else {
            locks.emplace_back(held.tag,
                               static_cast<std::uint8_t>(std::countr_zero(unsigned{held.added})));
        }
    }
    return result;
}

std::vector<LockName> held_locks(const LockOwner& owner) {
    std::vector<LockName> result;
    for (const std::vector<LockName>& acquisition : acquired_locks(owner))
        result.insert(result.end(), acquisition.begin(), acquisition.end());
    return result;
}

}  // namespace aerolith
