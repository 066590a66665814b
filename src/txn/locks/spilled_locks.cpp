#include "txn/locks/spilled_locks.h"

#include <boost/sort/pdqsort/pdqsort.hpp>

#include "common/bytes.h"
#include "common/mutex_held.h"

namespace aerolith {
namespace {

/// The key of a spilled lock: index id (u32 BE), hash (u64 BE). Its value is the mask (u8).
struct SpilledLockKey {
    explicit SpilledLockKey(const LockTag& row) {
        store_little(bytes, byte_swap(row.high));
        store_little(bytes + sizeof row.high, byte_swap(row.low));
    }
    std::string_view view() const { return {bytes, sizeof bytes}; }
    static LockTag decode(std::string_view key) {
        return {LockClass::kRow, load_big<std::uint32_t>(key.data()),
                load_big<std::uint64_t>(key.data() + sizeof(std::uint32_t))};
    }

    char bytes[12];
};

}  // namespace

std::shared_ptr<SpilledLocks::OfOwner> SpilledLocks::find(const LockOwner& owner) const {
    DEBUG_ASSERT(is_held(mutex_));
    const auto found = std::ranges::find(owners_, &owner, &OfOwner::owner);
    return found == owners_.end() ? nullptr : *found;
}

Status SpilledLocks::add(LockOwner& owner, std::vector<Lock> locks, SpillSpace& space,
                         const Pause& pause) {
    boost::sort::pdqsort_branchless(locks.begin(), locks.end(), [](const Lock& a, const Lock& b) {
        if (a.tag.high != b.tag.high) return a.tag.high < b.tag.high;
        return a.tag.low != b.tag.low ? a.tag.low < b.tag.low : a.position > b.position;
    });
    std::unique_lock lock(mutex_);
    std::shared_ptr<OfOwner> own = find(owner);
    lock.unlock();
    const bool is_new = !own;
    if (is_new) own = std::make_shared<OfOwner>(owner, space);
    TRY(own->locks.merge_if_due(pause));
    const auto produce = [&](const SpillSet::Add& add) -> Status {
        for (const Lock& each : locks) {
            const char mask = static_cast<char>(each.mask);
            TRY(add({SpilledLockKey(each.tag).view(), {&mask, 1}, each.position}));
        }
        return {};
    };
    TRY(own->locks.add(produce, pause));
    lock.lock();
    if (is_new) owners_.push_back(std::move(own));
    owner_count_.store(owners_.size());
    ++epoch_;
    return {};
}

std::vector<SpilledLocks::Lock> SpilledLocks::release_from(LockOwner& owner,
                                                           std::uint64_t position) {
    std::vector<Lock> in_table;
    std::unique_lock lock(mutex_);
    const std::shared_ptr<OfOwner> own = find(owner);
    lock.unlock();
    if (!own) return in_table;
    own->locks.truncate(position);  // removes files, so not under the mutex
    lock.lock();
    if (own->locks.run_count() == 0) std::erase(owners_, own);
    owner_count_.store(owners_.size());
    ++epoch_;
    for (auto& [tag, positions] : own->promoted) {
        LockMask mask = 0;
        for (std::uint8_t mode = 1; mode <= kRowModes; ++mode) {
            std::uint64_t& acquired_at = positions[mode - 1];
            if (acquired_at == kNotPromoted || acquired_at < position) continue;
            mask |= lock_bit(mode);
            acquired_at = kNotPromoted;
        }
        if (mask != 0) in_table.push_back({tag, mask, position});
    }
    return in_table;
}

std::vector<SpilledLocks::Lock> SpilledLocks::transfer(LockOwner& owner, LockOwner& heir) {
    std::vector<Lock> in_table;
    const std::lock_guard lock(mutex_);
    const std::shared_ptr<OfOwner> own = find(owner);
    if (!own) return in_table;
    for (const auto& [tag, positions] : own->promoted)
        if (const LockMask mask = promoted_modes(positions)) in_table.push_back({tag, mask, 0});
    own->owner = &heir;
    ++epoch_;
    return in_table;
}

Status SpilledLocks::list(const LockOwner& owner, std::vector<LockName>& locks) {
    std::unique_lock lock(mutex_);
    const std::shared_ptr<OfOwner> own = find(owner);
    lock.unlock();
    if (!own) return {};
    const std::unique_ptr<SpillCursor> entries = own->locks.scan({}, Direction::kForward);
    while (const SpillEntry* entry = TRY(entries->next()))
        for (std::uint8_t mode = 1; mode <= kRowModes; ++mode)
            if (entry->value[0] & lock_bit(mode))
                locks.emplace_back(SpilledLockKey::decode(entry->key), mode);
    return {};
}

Result<std::vector<SpilledLocks::Conflict>> SpilledLocks::conflicts(const LockOwner& requester,
                                                                    const LockTag& row,
                                                                    LockMask modes) {
    std::vector<std::pair<LockOwner*, std::shared_ptr<OfOwner>>> others;
    {
        const std::lock_guard lock(mutex_);
        for (const std::shared_ptr<OfOwner>& each : owners_)
            if (each->owner != &requester) others.emplace_back(each->owner, each);
    }
    std::vector<Conflict> found;
    for (const auto& other : others) {
        TRY(other.second->locks.find(
            SpilledLockKey(row).view(), UINT64_MAX, [&](const SpillEntry& entry) {
                const auto mask = static_cast<LockMask>(entry.value[0] & modes);
                if (mask != 0) found.push_back({other.first, {row, mask, entry.sequence}});
                return true;
            }));
    }
    return found;
}

bool SpilledLocks::promote(const Conflict& conflict, std::optional<std::uint64_t> epoch) {
    const std::lock_guard lock(mutex_);
    if (epoch && *epoch != epoch_.load()) return false;
    const auto [entry, is_new] = find(*conflict.owner)->promoted.try_emplace(conflict.lock.tag);
    if (is_new) entry->second.fill(kNotPromoted);
    for (std::uint8_t mode = 1; mode <= kRowModes; ++mode) {
        std::uint64_t& acquired_at = entry->second[mode - 1];
        if (conflict.lock.mask & lock_bit(mode))
            acquired_at = std::min(acquired_at, conflict.lock.position);
    }
    return true;
}

LockMask SpilledLocks::promoted(const LockOwner& owner, const LockTag& row) {
    const std::lock_guard lock(mutex_);
    const auto own = std::ranges::find(owners_, &owner, &OfOwner::owner);
    if (own == owners_.end()) return 0;
    const auto found = (*own)->promoted.find(row);
    return found == (*own)->promoted.end() ? 0 : promoted_modes(found->second);
}

LockMask SpilledLocks::promoted_modes(const std::array<std::uint64_t, kRowModes>& positions) {
    LockMask mask = 0;
    for (std::uint8_t mode = 1; mode <= kRowModes; ++mode)
        if (positions[mode - 1] != kNotPromoted) mask |= lock_bit(mode);
    return mask;
}

}  // namespace aerolith
