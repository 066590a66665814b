#pragma once

#include <atomic>
#include <functional>
#include <mutex>
#include <optional>
#include <span>
#include <vector>

#include "txn/locks/lock_conflicts.h"
#include "txn/locks/lock_owner.h"

namespace aerolith {

/// Compact FOR UPDATE locks ("claims") on the rows that bulk loads insert. A claim is one hash in a set of its owner,
/// about a sixth of the size of a lock table entry. Claims have no wait queue: a conflicting request first converts the
/// claim into a lock table entry. Thread-safe; methods that concern one row must be called with the mutex of that row's
/// partition held.
class RowClaims {
  public:
    /// The lock mode (FOR UPDATE) that a claimed row gets when its lock moves into the lock table.
    static constexpr LockMask kMask = lock_bit(static_cast<std::uint8_t>(RowLockMode::kUpdate));

    /// Registers the owner before it claims (locks) its first row. discard() unregisters it when it has no claims left.
    void enter(LockOwner& owner);
    /// Returns whether any owner may hold a claim (a compact row lock). Lock-free, so that ordinary lock requests can
    /// skip the other methods cheaply.
    bool any() const { return count_.load(std::memory_order_acquire) != 0; }

    /// Claims (locks FOR UPDATE) the rows that no other owner has claimed, and returns whether all rows were claimed.
    /// Claims none if `may_claim` returns false; no claim can be released while that callback runs.
    bool add(LockOwner& owner, std::span<const LockTag* const> rows,
             const std::function<bool()>& may_claim);
    bool has(const LockOwner& owner, const LockTag& row);
    /// Removes the claim (compact lock) on `row` and returns its owner, or nullptr if there is no claim. The caller
    /// moves the lock into the lock table; discard() later reports that to the owner.
    LockOwner* take(const LockTag& row);
    /// Releases the owner's last `count` claims (compact row locks). Returns the positions, among these, of the claims
    /// that take() has moved to the lock table.
    std::vector<std::size_t> discard(LockOwner& owner, std::size_t count);

    struct Listed {
        const LockOwner* owner;
        LockTag row;
    };
    std::vector<Listed> list();

  private:
    std::mutex mutex_;
    std::atomic<std::size_t> count_{0};
    std::vector<LockOwner*> owners_;
};

}  // namespace aerolith
