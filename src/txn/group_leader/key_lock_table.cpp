#include "txn/group_leader/key_lock_table.h"

#include "storage/cache/index_summary.h"

namespace aerolith {

KeyLockTable::Holder& KeyLockTable::holder(GlobalTransactionId id) {
    DEBUG_ASSERT(last_token_.leader != 0);
    const auto [found, is_new] = holders_.try_emplace(id);
    if (is_new) {
        ++last_token_.number;
        found->second.id = id;
        found->second.token = last_token_;
        found->second.check_at = Deadline::after(kGroupWaitSlice);
    }
    return found->second;
}

std::vector<const KeyLockTable::Holder*> KeyLockTable::conflicts(const Holder& holder,
                                                                 const KeyLock& lock) const {
    std::vector<const Holder*> others;
    for (const Holder* other : with_spilled_) {
        if (other == &holder || !other->spilled.may_conflict_with(lock)) continue;
        if (!other->file || other->escalated.may_conflict_with(lock) ||
            other->file->conflicts_with(lock, other->spilled.count))
            others.push_back(other);
    }
    const auto row = rows_.find(lock.key);
    if (row == rows_.end()) return others;
    for (const auto& [other, mode] : row->second.grants)
        if (other != &holder && row_locks_conflict(mode, lock.mode)) others.push_back(other);
    return others;
}

void KeyLockTable::grant(Holder& holder, KeyLock lock) {
    rows_[lock.key].grants.emplace_back(&holder, lock.mode);
    holder.indexes.insert(index_of_key(lock.key));
    holder.bytes += memory_of(lock);
    holder.locks.push_back(std::move(lock));
}

void KeyLockTable::revoke(Holder& holder, const KeyLock& lock) {
    auto& grants = rows_.at(lock.key).grants;
    const auto granted = std::ranges::find(grants, std::pair(&std::as_const(holder), lock.mode));
    DEBUG_ASSERT(granted != grants.end());
    grants.erase(granted);
    holder.bytes -= memory_of(lock);
}

void KeyLockTable::erase_if_unused(const std::string& key) {
    const auto row = rows_.find(key);
    DEBUG_ASSERT(row != rows_.end());
    if (row->second.is_unused()) rows_.erase(row);
}

void KeyLockTable::restore(Holder& holder, const KeyLockRanges& spilled,
                           std::span<const KeyLock> locks) {
    holder.spilled = holder.escalated = spilled;
    if (spilled.count > 0) with_spilled_.push_back(&holder);
    for (const auto& range : spilled.ranges) holder.indexes.insert(index_of_key(range.first));
    for (const KeyLock& lock : locks) grant(holder, lock);
}

bool KeyLockTable::is_used_by_others(std::uint32_t index, const Holder& holder) const {
    return std::ranges::any_of(holders_, [&](const auto& each) {
        const Holder& other = each.second;
        return &other != &holder && (other.indexes.contains(index) ||
                                     (other.awaited && index_of_key(other.awaited->key) == index));
    });
}

void KeyLockTable::end_lease(Holder& holder, const LeasedKeyLocks& returned) {
    const auto lease = leases_.all().find(holder.id);
    if (lease == leases_.all().end()) return;
    if (lease->second.number == returned.lease && returned.first <= holder.count()) {
        DEBUG_ASSERT(!holder.is_committing);
        truncate(holder,
                 returned.first);  // a delayed duplicate of the request can have added locks
        for (const KeyLock& lock : returned.locks) grant(holder, lock);
    }
    leases_.erase(holder.id);
}

void KeyLockTable::evict(Holder& holder, std::size_t count) {
    DEBUG_ASSERT(holder.file && count <= holder.count());
    if (holder.spilled.count == 0 && count > 0) with_spilled_.push_back(&holder);
    auto lock = holder.locks.begin();
    for (; holder.spilled.count < count; ++lock) {
        holder.spilled.add(*lock);
        revoke(holder, *lock);
        erase_if_unused(lock->key);
    }
    holder.locks.erase(holder.locks.begin(), lock);
}

void KeyLockTable::close_files() {
    for (auto& [id, each] : holders_) each.file.reset();
}

void KeyLockTable::enqueue(Holder& holder, const KeyLock& lock) {
    DEBUG_ASSERT(!holder.awaited);
    holder.awaited = lock;
    holder.has_waited = true;
    holder.arrival = ++arrivals_;
    rows_[lock.key].queue.push_back(&holder);
}

void KeyLockTable::truncate(Holder& holder, std::size_t count) {
    if (const auto awaited = std::exchange(holder.awaited, std::nullopt)) {
        std::erase(rows_.at(awaited->key).queue, &holder);
        erase_if_unused(awaited->key);
        if (holder.wakeup) holder.wakeup->set();
    }
    if (holder.spilling) holder.spilling = std::min(*holder.spilling, count);
    const std::size_t kept = count - std::min<std::size_t>(count, holder.spilled.count);
    // All modes of a key go first, so that a later waiter for a weak mode does not overtake an earlier one.
    for (std::size_t i = kept; i < holder.locks.size(); ++i) revoke(holder, holder.locks[i]);
    if (count < holder.spilled.count) truncate_spilled(holder, count);
    for (; holder.locks.size() > kept; holder.locks.pop_back())
        grant_waiters(holder.locks.back().key);
}

void KeyLockTable::truncate_spilled(Holder& holder, std::size_t count) {
    holder.spilled.truncate(count);
    holder.escalated.truncate(count);
    if (count == 0) std::erase(with_spilled_, &holder);
    std::set<std::string> awaited;
    for (const auto& [id, each] : holders_)
        if (each.awaited) awaited.insert(each.awaited->key);
    for (const std::string& key : awaited) grant_waiters(key);
}

void KeyLockTable::grant_waiters(const std::string& key) {
    const auto row = rows_.find(key);
    if (row == rows_.end()) return;
    for (Holder* waiter : std::exchange(row->second.queue, {})) {
        DEBUG_ASSERT(waiter->awaited && waiter->awaited->key == key);
        if (!conflicts(*waiter, *waiter->awaited).empty()) {
            row->second.queue.push_back(waiter);
            continue;
        }
        grant(*waiter, *std::exchange(waiter->awaited, std::nullopt));
        if (waiter->wakeup) waiter->wakeup->set();
    }
    if (row->second.is_unused()) rows_.erase(row);
}

void KeyLockTable::remove(GlobalTransactionId id) {
    const auto found = holders_.find(id);
    if (found == holders_.end()) return;
    truncate(found->second, 0);
    DEBUG_ASSERT(found->second.count() == 0 && found->second.bytes == 0 && !found->second.awaited);
    holders_.erase(found);
    leases_.erase(id);
}

ListKeyLocks::Answer KeyLockTable::list(bool only_waiting) const {
    ListKeyLocks::Answer lines;
    for (const auto& [id, each] : holders_) {
        if (!only_waiting && !each.is_committing)
            for (const KeyLock& lock : each.locks)
                lines.push_back({lock, each.process_id, each.transaction_id, {}});
        if (!each.awaited) continue;
        ListKeyLocks::Line line{*each.awaited, each.process_id, each.transaction_id, {}};
        for (const Holder* other : conflicts(each, line.lock))
            if (!other->is_committing) line.blockers.push_back(other->process_id);
        if (!line.blockers.empty()) lines.push_back(std::move(line));
    }
    return lines;
}

}  // namespace aerolith
