#include "txn/locks/lock_table.h"

#include <algorithm>

#include "common/assert.h"
#include "common/mutex_held.h"
#include "txn/locks/deadlock.h"
#include "txn/locks/lock_wait_event.h"
#include "txn/locks/lock_wait_timer.h"

namespace aerolith {

void LockTable::attach(LockOwner& owner) {
    std::lock_guard lock(owners_mutex_);
    owners_.push_back(&owner);
}

void LockTable::detach(LockOwner& owner) {
    ASSERT(owner.held_.empty());
    release_all_advisory(owner);
    std::lock_guard lock(owners_mutex_);
    std::erase(owners_, &owner);
}

Result<LockOutcome> LockTable::acquire(LockOwner& owner, const LockTag& tag, std::uint8_t mode,
                                       WaitPolicy policy, CancelToken& cancel) {
    if (policy == WaitPolicy::kOutwait) return outwait(owner, tag, mode, cancel);
    if (tag.lock_class == LockClass::kRow) return acquire_row(owner, tag, mode, policy, cancel);
    const bool relation = tag.lock_class == LockClass::kRelation;
    if (relation && (lock_bit(mode) & kWeakModes) && acquire_fast(owner, tag, mode))
        return LockOutcome::kAcquired;
    if (!relation || !(lock_bit(mode) & kStrongModes))
        return *TRY(acquire_shared(owner, tag, mode, policy, cancel));
    strong_counter(tag).fetch_add(1);
    move_weak_locks_here(tag);
    std::size_t position = owner.position();
    Result<std::optional<LockOutcome>> outcome = acquire_shared(owner, tag, mode, policy, cancel);
    // If an acquisition was recorded, its release decrements the counter. Otherwise decrement it now.
    if (owner.position() == position) strong_counter(tag).fetch_sub(1);
    return *TRY(std::move(outcome));
}

bool LockTable::acquire_fast(LockOwner& owner, const LockTag& tag, std::uint8_t mode) {
    std::lock_guard lock(owner.fast_mutex_);
    LockOwner::FastSlot* free = nullptr;
    LockOwner::FastSlot* slot = nullptr;
    for (LockOwner::FastSlot& candidate : owner.fast_) {
        if (candidate.mask == 0) {
            if (!free) free = &candidate;
        } else if (candidate.relation == tag.low) {
            slot = &candidate;
            break;
        }
    }
    if (slot && (slot->mask & lock_bit(mode))) return true;
    if (!slot) slot = free;
    if (!slot || std::ranges::count(owner.in_table_, tag.low) > 0 ||
        strong_counter(tag).load() != 0)
        return false;
    slot->relation = tag.low;
    slot->mask |= lock_bit(mode);
    owner.push_held(tag, lock_bit(mode), LockOwner::Place::kFastPath);
    return true;
}

/// Releases a fast-path lock. Returns false if the lock has been moved to the shared table.
bool LockTable::release_fast(LockOwner& owner, const LockTag& tag, LockMask taken) {
    std::lock_guard lock(owner.fast_mutex_);
    for (LockOwner::FastSlot& slot : owner.fast_) {
        if (slot.mask == 0 || slot.relation != tag.low) continue;
        slot.mask &= static_cast<LockMask>(~taken);
        return true;
    }
    return false;
}

void LockTable::move_weak_locks_here(const LockTag& tag) {
    std::lock_guard lock(owners_mutex_);
    for (LockOwner* owner : owners_) {
        std::lock_guard owner_lock(owner->fast_mutex_);
        for (LockOwner::FastSlot& slot : owner->fast_) {
            if (slot.mask == 0 || slot.relation != tag.low) continue;
            add_grant(tag, *owner, slot.mask);
            owner->in_table_.push_back(tag.low);
            slot.mask = 0;
        }
    }
}

LockMask LockTable::add_grant(const LockTag& tag, LockOwner& owner, LockMask mask) {
    Partition& partition = partition_of(tag);
    std::lock_guard lock(partition.mutex);
    return add_grant(partition, tag, owner, mask);
}

LockMask LockTable::add_grant(Partition& partition, const LockTag& tag, LockOwner& owner,
                              LockMask mask) {
    DEBUG_ASSERT(is_held(partition.mutex));
    if (tag.lock_class == LockClass::kRow) move_claim_here(partition, tag);
    Entry& entry = partition.entries[tag];
    if (Grant* grant = find_grant(entry, owner))
        return std::exchange(grant->mask, static_cast<LockMask>(grant->mask | mask));
    entry.grants.push_back({&owner, mask});
    return 0;
}

void LockTable::move_claim_here(Partition& partition, const LockTag& row) {
    DEBUG_ASSERT(is_held(partition.mutex));
    LockOwner* claimant = claims_.any() ? claims_.take(row) : nullptr;
    if (claimant) partition.entries[row].grants.push_back({claimant, RowClaims::kMask});
}

void LockTable::grant_unchecked(LockOwner& heir, std::span<const LockName> locks) {
    for (const LockName& lock : locks) {
        const LockTag tag = lock.tag();
        const LockMask mask = lock_bit(lock.mode);
        const bool is_strong = tag.lock_class == LockClass::kRelation && (mask & kStrongModes);
        if (is_strong) {
            strong_counter(tag).fetch_add(1);
            move_weak_locks_here(tag);
        }
        const LockMask before = add_grant(tag, heir, mask);
        join_outwaited(tag, heir, mask);
        if (!(before & mask))
            remember(heir, tag, mask);
        else if (is_strong)
            strong_counter(tag).fetch_sub(1);
    }
}

LockTable::Grant* LockTable::find_grant(Entry& entry, const LockOwner& owner) {
    for (Grant& grant : entry.grants) {
        if (grant.owner == &owner) return &grant;
    }
    return nullptr;
}

bool LockTable::conflicts_with_holders(const Entry& entry, const LockOwner& owner,
                                       LockMask conflicts) {
    return std::any_of(entry.grants.begin(), entry.grants.end(), [&](const Grant& grant) {
        return grant.owner != &owner && (grant.mask & conflicts);
    });
}

bool LockTable::conflicts_with_waiters(const Entry& entry, LockMask conflicts) {
    return std::ranges::any_of(entry.waiters(), [&](const LockWaiter* waiter) {
        return lock_bit(waiter->mode) & conflicts;
    });
}

Result<std::optional<LockOutcome>> LockTable::acquire_shared(LockOwner& owner, const LockTag& tag,
                                                             std::uint8_t mode, WaitPolicy policy,
                                                             CancelToken& cancel,
                                                             std::uint64_t epoch) {
    using Outcome = std::optional<LockOutcome>;
    const LockMask conflicts = lock_conflicts(tag.lock_class, mode);
    LockWaiter waiter{&owner, tag, mode};
    bool granted = false;
    {
        Partition& partition = partition_of(tag);
        std::lock_guard lock(partition.mutex);
        if (tag.lock_class == LockClass::kRow && claims_.any()) {
            if (claims_.has(owner, tag)) return Outcome(LockOutcome::kAcquired);
            move_claim_here(partition, tag);
        }
        // Check this after the claims, because a spill changes the epoch before it removes them.
        if (tag.lock_class == LockClass::kRow && spilled_.epoch() != epoch) return Outcome();
        Entry& entry = partition.entries[tag];
        Grant* own = find_grant(entry, owner);
        if (own && (own->mask & lock_bit(mode))) return Outcome(LockOutcome::kAcquired);
        bool blocked = conflicts_with_holders(entry, owner, conflicts);
        if (!blocked && tag.lock_class != LockClass::kRow && !own)
            blocked = conflicts_with_waiters(entry, conflicts);
        if (!blocked) {
            if (own) {
                own->mask |= lock_bit(mode);
            } else {
                entry.grants.push_back({&owner, lock_bit(mode)});
            }
            granted = true;
        } else if (policy != WaitPolicy::kBlock) {
            return Outcome(LockOutcome::kNotAvailable);
        } else if (closed_.load()) {
            return closed_error();
        } else {
            if (!entry.queue) entry.queue = std::make_unique<std::vector<LockWaiter*>>();
            auto place = entry.queue->end();
            if (own) {  // queue ahead of the first waiter that this owner blocks
                place = std::ranges::find_if(*entry.queue, [&](const LockWaiter* other) {
                    return lock_conflicts(tag.lock_class, other->mode) & own->mask;
                });
                if (place != entry.queue->end() && tag.lock_class != LockClass::kRow) {
                    const Grant* theirs = find_grant(entry, *(*place)->owner);
                    waiter.deadlocked = theirs && (theirs->mask & conflicts);
                }
            }
            entry.queue->insert(place, &waiter);
            owner.waiting_ = &waiter;
        }
    }
    LockOutcome outcome = granted ? LockOutcome::kAcquired : TRY(await(waiter, cancel));
    remember(owner, tag, lock_bit(mode));
    return Outcome(outcome);
}

bool LockTable::holds(const LockOwner& owner, const LockTag& tag, std::uint8_t mode) {
    Partition& partition = partition_of(tag);
    std::lock_guard lock(partition.mutex);
    if (tag.lock_class == LockClass::kRow && claims_.any() && claims_.has(owner, tag)) return true;
    auto found = partition.entries.find(tag);
    if (found == partition.entries.end()) return false;
    const Grant* own = find_grant(found->second, owner);
    return own && (own->mask & lock_bit(mode));
}

bool LockTable::claim_rows(LockOwner& owner, std::span<const LockTag> rows) {
    std::array<std::vector<const LockTag*>, kPartitions> groups;
    const std::uint64_t epoch = spilled_.epoch();
    const bool has_spilled = spilled_.any();
    bool all = true;
    for (const LockTag& tag : rows) {
        DEBUG_ASSERT(tag.high == rows.front().high);
        if (has_spilled && is_spilled_by_another(owner, tag))
            all = false;
        else
            groups[partition_number(tag)].push_back(&tag);
    }
    const std::size_t before = owner.claimed_.in_order.size();
    if (before == 0) claims_.enter(owner);
    for (std::size_t number = 0; number < kPartitions; ++number) {
        std::lock_guard lock(partitions_[number].mutex);
        const auto& entries = partitions_[number].entries;
        if (!entries.empty() && std::erase_if(groups[number], [&](const LockTag* tag) {
                return entries.contains(*tag);
            }))
            all = false;
        all &= claims_.add(owner, groups[number], [&] { return spilled_.epoch() == epoch; });
    }
    if (const std::size_t count = owner.claimed_.in_order.size() - before; count > 0)
        owner.push_held({LockClass::kRow, rows.front().high, count}, 0, LockOwner::Place::kClaims);
    else if (before == 0)
        claims_.discard(owner, 0);
    return all;
}

void LockTable::release_claims(LockOwner& owner, const LockOwner::Held& batch) {
    const std::vector<std::uint64_t>& claimed = owner.claimed_.in_order;
    const std::vector<std::uint64_t> rows(
        claimed.end() - static_cast<std::ptrdiff_t>(batch.tag.low), claimed.end());
    for (const std::size_t taken : claims_.discard(owner, rows.size()))
        release_shared({LockClass::kRow, batch.tag.high, rows[taken]}, owner, RowClaims::kMask);
}

Result<LockOutcome> LockTable::await(LockWaiter& waiter, CancelToken& cancel) {
    const LockOwner& owner = *waiter.owner;
    const Waiting waiting(wait_event_of(waiter.tag.lock_class));
    LockWaitTimer::Scope timed(owner, {waiter.tag, waiter.mode});
    const Deadline give_up = owner.lock_deadline();
    Deadline check =
        Deadline::after(waiter.deadlocked ? std::chrono::milliseconds(0) : owner.deadlock_timeout);
    for (;;) {
        WaitResult result = wait(waiter.event, earlier(give_up, check), &cancel);
        if (result == WaitResult::kReady) break;
        std::optional<Error> failure;
        if (result == WaitResult::kCancelled) {
            failure = cancel.error();
        } else if (give_up.passed()) {
            failure = lock_timeout_error();
        } else {
            check = Deadline::never();
            const RemoteWaits remote = remote_waits_if_in_cycle(owner.process_id(), cancel);
            const std::lock_guard lock(owners_mutex_);
            AllLocks all = lock_all();
            if (!waiter.granted && !waiter.refused)
                failure = LockGraph(*this, remote, owner.process_id()).resolve(owner);
            if (failure) {  // leave now, so that other members of the cycle do not detect it again
                leave_queue(waiter);
                return std::move(*failure);
            }
        }
        if (!failure) continue;
        if (abandon(waiter)) return std::move(*failure);
        // Granted meanwhile; the next check of the token ends the statement.
        wait_uninterrupted(waiter.event);
        break;
    }
    if (waiter.refused) return closed_error();
    timed.set_acquired();
    return LockOutcome::kWaited;
}

/// Withdraws a request. Returns false if it was already granted or rejected.
bool LockTable::abandon(LockWaiter& waiter) {
    Partition& partition = partition_of(waiter.tag);
    std::lock_guard lock(partition.mutex);
    if (waiter.granted || waiter.refused) return false;
    leave_queue(waiter);
    return true;
}

/// REQUIRES: the mutex of the waiter's partition is held.
void LockTable::leave_queue(LockWaiter& waiter) {
    DEBUG_ASSERT(is_held(partition_of(waiter.tag).mutex));
    auto& entries = partition_of(waiter.tag).entries;
    auto found = entries.find(waiter.tag);
    ASSERT(found != entries.end());
    std::erase(*found->second.queue, &waiter);
    waiter.owner->waiting_ = nullptr;
    grant_waiters(found->second);
}

/// Grants every queued request that conflicts neither with a holder nor with an earlier waiter.
void LockTable::grant_waiters(Entry& entry) {
    if (!entry.queue) return;
    LockMask waiting_before = 0;
    for (std::size_t i = 0; i < entry.queue->size();) {
        LockWaiter* waiter = (*entry.queue)[i];
        const LockMask conflicts = lock_conflicts(waiter->tag.lock_class, waiter->mode);
        if ((waiting_before & conflicts) ||
            conflicts_with_holders(entry, *waiter->owner, conflicts)) {
            waiting_before |= lock_bit(waiter->mode);
            ++i;
            continue;
        }
        entry.queue->erase(entry.queue->begin() + static_cast<std::ptrdiff_t>(i));
        if (Grant* own = find_grant(entry, *waiter->owner)) {
            own->mask |= lock_bit(waiter->mode);
        } else {
            entry.grants.push_back({waiter->owner, lock_bit(waiter->mode)});
        }
        waiter->owner->waiting_ = nullptr;
        waiter->granted = true;
        waiter->event.set();  // last: the waiter may be gone afterwards
    }
}

void LockTable::remember(LockOwner& owner, const LockTag& tag, LockMask added) {
    owner.push_held(tag, added, LockOwner::Place::kTable);
    if (tag.lock_class != LockClass::kRelation) return;
    std::lock_guard lock(owner.fast_mutex_);
    owner.in_table_.push_back(tag.low);
}

void LockTable::release_shared(const LockTag& tag, LockOwner& owner, LockMask taken) {
    Partition& partition = partition_of(tag);
    std::lock_guard lock(partition.mutex);
    // An older acquisition of the same mode may be on disk, with a request waiting for it.
    if (tag.lock_class == LockClass::kRow && owner.spilled_below_ > 0)
        taken &= static_cast<LockMask>(~spilled_.promoted(owner, tag));
    remove_grant(partition, tag, owner, taken);
}

void LockTable::remove_grant(Partition& partition, const LockTag& tag, LockOwner& owner,
                             LockMask taken) {
    DEBUG_ASSERT(is_held(partition.mutex));
    if (taken == 0) return;
    auto found = partition.entries.find(tag);
    ASSERT(found != partition.entries.end());
    Entry& entry = found->second;
    Grant* grant = find_grant(entry, owner);
    ASSERT(grant);
    grant->mask &= static_cast<LockMask>(~taken);
    if (!partition.outwaiters.empty()) notify_outwaiters(partition, tag, owner, grant->mask);
    if (grant->mask == 0) {
        *grant = entry.grants.back();
        entry.grants.pop_back();
    }
    grant_waiters(entry);
    if (!entry.grants.empty() || !entry.waiters().empty()) return;
    partition.entries.erase(found);
    if (partition.entries.empty() && partition.entries.bucket_count() > kKeptBuckets)
        partition.entries = {};
}

void LockTable::release_after(LockOwner& owner, std::size_t position) {
    while (const std::optional<LockOwner::Held> last = owner.pop_held(position)) {
        const LockOwner::Held& held = *last;
        LockMask taken = held.added;
        if (held.tag.lock_class == LockClass::kAdvisory) {
            taken &= static_cast<LockMask>(~owner.advisory_.session_modes(held.tag));
            if (taken == 0) continue;
        }
        if (held.place == LockOwner::Place::kClaims) {
            release_claims(owner, held);
            continue;
        }
        if (held.place == LockOwner::Place::kFastPath && release_fast(owner, held.tag, taken))
            continue;
        release_shared(held.tag, owner, taken);
        if (held.tag.lock_class == LockClass::kRelation && (taken & kStrongModes)) {
            strong_counter(held.tag).fetch_sub(1);
        }
    }
    if (position < owner.spilled_below_) {
        owner.spilled_below_ = position;
        for (const SpilledLocks::Lock& lock : spilled_.release_from(owner, position))
            release_shared(lock.tag, owner, lock.mask);
    }
    if (position == 0) {
        std::lock_guard lock(owner.fast_mutex_);
        owner.in_table_.clear();
    }
}

void LockTable::close() {
    closed_.store(true);
    AllLocks all = lock_all();
    for (Partition& partition : partitions_) {
        refuse_outwaiters(partition);
        for (auto& [tag, entry] : partition.entries) {
            if (!entry.queue) continue;
            for (LockWaiter* waiter : std::exchange(*entry.queue, {})) {
                waiter->owner->waiting_ = nullptr;
                waiter->refused = true;
                waiter->event.set();  // last: the waiter may be gone afterwards
            }
        }
    }
}

LockTable::AllLocks LockTable::lock_all() {
    AllLocks all;
    all.reserve(kPartitions);
    for (Partition& partition : partitions_) all.emplace_back(partition.mutex);
    return all;
}

}  // namespace aerolith
