#include "common/assert.h"
#include "txn/locks/lock_table.h"

namespace aerolith {

Result<LockOutcome> LockTable::acquire_advisory(LockOwner& owner, const LockTag& tag,
                                                std::uint8_t mode, LockDuration duration,
                                                WaitPolicy policy, CancelToken& cancel) {
    ASSERT(tag.lock_class == LockClass::kAdvisory);
    const std::size_t position = owner.position();
    LockOutcome outcome = *TRY(acquire_shared(owner, tag, mode, policy, cancel));
    if (outcome == LockOutcome::kNotAvailable) return outcome;
    if (duration == LockDuration::kTransaction) {
        // Record the lock for the transaction even if the session already holds it, because the session-level lock may
        // be released first.
        if (owner.position() == position && !owner.advisory_.is_in_transaction(tag, mode))
            owner.push_held(tag, lock_bit(mode), LockOwner::Place::kTable);
        return outcome;
    }
    while (owner.pop_held(position)) {
    }
    owner.advisory_.set_session_count(tag, mode, owner.advisory_.session_count(tag, mode) + 1);
    return outcome;
}

bool LockTable::release_advisory(LockOwner& owner, const LockTag& tag, std::uint8_t mode) {
    const std::uint64_t count = owner.advisory_.session_count(tag, mode);
    if (count == 0) return false;
    owner.advisory_.set_session_count(tag, mode, count - 1);
    if (count == 1 && !owner.advisory_.is_in_transaction(tag, mode))
        release_shared(tag, owner, lock_bit(mode));
    return true;
}

void LockTable::release_all_advisory(LockOwner& owner) {
    for (const auto& [tag, mode] : owner.advisory_.session_locks()) {
        owner.advisory_.set_session_count(tag, mode, 1);
        release_advisory(owner, tag, mode);
    }
}

}  // namespace aerolith
