// Moves the row locks of a large transaction to disk, and back into the lock table when another request conflicts with
// them.
#include "txn/locks/lock_table.h"

namespace aerolith {

Status LockTable::bound_memory(LockOwner& owner, const StopRequest* cancel) {
    if (!spill_ || owner.row_lock_bytes() <= spill_->lock_bytes()) [[likely]]
        return {};
    std::vector<SpilledLocks::Lock> in_table, claims;
    auto next_claim = owner.claimed_.in_order.begin();
    for (const LockOwner::Held& held : owner.held_) {
        if (held.place == LockOwner::Place::kClaims) {
            for (std::uint64_t left = held.tag.low; left > 0; --left)
                claims.push_back({{LockClass::kRow, held.tag.high, *next_claim++},
                                  RowClaims::kMask,
                                  held.position});
        } else if (held.tag.lock_class == LockClass::kRow) {
            in_table.push_back({held.tag, held.added, held.position});
        }
    }
    std::vector<SpilledLocks::Lock> all = claims;
    all.insert(all.end(), in_table.begin(), in_table.end());
    const Pause pause = yielding_pause(cancel);
    TRY(spilled_.add(owner, std::move(all), *spill_, pause));

    // The locks are in both places now. Nothing below may fail.
    for (const std::size_t taken : claims_.discard(owner, claims.size()))
        in_table.push_back(claims[taken]);
    for (const SpilledLocks::Lock& lock : in_table) evict(owner, lock);
    owner.remove_row_locks();
    owner.spilled_below_ = owner.position();
    return {};
}

void LockTable::evict(LockOwner& owner, const SpilledLocks::Lock& lock) {
    Partition& partition = partition_of(lock.tag);
    const std::lock_guard guard(partition.mutex);
    if (!partition.entries.at(lock.tag).waiters().empty())
        spilled_.promote({&owner, lock}, std::nullopt);
    else
        remove_grant(partition, lock.tag, owner, lock.mask & ~spilled_.promoted(owner, lock.tag));
}

Result<LockOutcome> LockTable::acquire_row(LockOwner& owner, const LockTag& tag, std::uint8_t mode,
                                           WaitPolicy policy, CancelToken& cancel) {
    for (;;) {
        const std::uint64_t epoch = spilled_.epoch();
        if (spilled_.any()) [[unlikely]] {
            const std::vector<SpilledLocks::Conflict> conflicts =
                TRY(spilled_.conflicts(owner, tag, lock_conflicts(tag.lock_class, mode)));
            if (!conflicts.empty() && policy != WaitPolicy::kBlock)
                return LockOutcome::kNotAvailable;
            Partition& partition = partition_of(tag);
            const std::lock_guard guard(partition.mutex);
            for (const SpilledLocks::Conflict& conflict : conflicts)
                if (spilled_.promote(conflict, epoch))
                    add_grant(partition, tag, *conflict.owner, conflict.lock.mask);
        }
        if (const auto outcome = TRY(acquire_shared(owner, tag, mode, policy, cancel, epoch)))
            return *outcome;
    }
}

bool LockTable::is_spilled_by_another(const LockOwner& owner, const LockTag& row) {
    const auto found = spilled_.conflicts(
        owner, row,
        lock_conflicts(LockClass::kRow, static_cast<std::uint8_t>(RowLockMode::kUpdate)));
    return !found.ok() || !found->empty();
}

void LockTable::inherit(LockOwner& heir, LockOwner& owner) {
    grant_unchecked(heir, held_locks(owner));
    if (owner.spilled_below_ == 0) return;
    // The remaining row locks of `owner` in the table are then exactly the promoted ones.
    release_after(owner, owner.spilled_below_);
    heir.spilled_below_ = std::exchange(owner.spilled_below_, 0);
    for (const SpilledLocks::Lock& lock : spilled_.transfer(owner, heir)) {
        add_grant(lock.tag, heir, lock.mask);
        release_shared(lock.tag, owner, lock.mask);
    }
}

Result<std::vector<LockName>> LockTable::held(LockOwner& owner) {
    std::vector<LockName> locks = held_locks(owner);
    TRY(spilled_.list(owner, locks));
    return locks;
}

}  // namespace aerolith
