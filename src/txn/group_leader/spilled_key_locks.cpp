#include "txn/group_leader/spilled_key_locks.h"

#include <numeric>

#include "storage/cache/index_summary.h"

namespace aerolith {

void KeyLockRanges::add(const KeyLock& lock) {
    const auto index_of = [](const Range& each) { return index_of_key(each.first); };
    auto range = std::ranges::lower_bound(ranges, index_of_key(lock.key), {}, index_of);
    if (range == ranges.end() || index_of(*range) != index_of_key(lock.key))
        range = ranges.insert(range, {lock.key, lock.key, lock.mode, count});
    if (lock.key < range->first) range->first = lock.key;
    if (lock.key > range->last) range->last = lock.key;
    range->mode = std::max(range->mode, lock.mode);
    ++count;
}

void KeyLockRanges::truncate(std::uint64_t kept) {
    count = std::min(count, kept);
    std::erase_if(ranges, [&](const Range& range) { return range.position >= kept; });
}

bool KeyLockRanges::may_conflict_with(const KeyLock& lock) const {
    const auto range = std::ranges::lower_bound(ranges, lock.key, {}, &Range::last);
    return range != ranges.end() && range->first <= lock.key &&
           row_locks_conflict(range->mode, lock.mode);
}

Status KeyLockFile::write(std::uint64_t position, std::span<const KeyLock> locks) {
    // A request that times out must not abandon a merge, or its repetitions would never finish one.
    const Pause pause = yielding_pause(nullptr);
    entries_.truncate(position);
    TRY(entries_.merge_if_due(pause));
    std::vector<std::size_t> order(locks.size());
    std::iota(order.begin(), order.end(), 0);
    const auto precedes = [&](std::size_t a, std::size_t b) {
        const int by_key = locks[a].key.compare(locks[b].key);
        return by_key != 0 ? by_key < 0 : a > b;
    };
    if (!std::ranges::is_sorted(order, precedes)) std::ranges::sort(order, precedes);
    const auto produce = [&](const SpillSet::Add& add) -> Status {
        for (const std::size_t i : order) {
            const char mode = static_cast<char>(locks[i].mode);
            TRY(add({locks[i].key, {&mode, 1}, position + i}));
        }
        return {};
    };
    return entries_.add(produce, pause);
}

bool KeyLockFile::conflicts_with(const KeyLock& lock, std::uint64_t count) const {
    bool conflicts = false;
    const Status read = entries_.find(lock.key, count, [&](const SpillEntry& entry) {
        conflicts = row_locks_conflict(static_cast<RowLockMode>(entry.value[0]), lock.mode);
        return !conflicts;
    });
    return conflicts || !read.ok();
}

}  // namespace aerolith
