#include "txn/locks/lock_owner.h"

#include <algorithm>

namespace aerolith {

Error lock_timeout_error() {
    return Error(SqlState::kLockNotAvailable, "canceling statement due to lock timeout");
}

void LockOwner::join_since(std::size_t position) {
    for (auto held = held_.rbegin(); held != held_.rend() && held->position >= position; ++held)
        held->position = position;
    position_ = position + 1;
}

bool LockOwner::holds_lock_at_both_levels() const {
    return std::ranges::any_of(
        held_, [&](const Held& held) { return advisory_.session_modes(held.tag) != 0; });
}

void LockOwner::remove_row_locks() {
    std::erase_if(held_, [](const Held& held) { return held.tag.lock_class == LockClass::kRow; });
    row_entries_ = 0;
}

}  // namespace aerolith
