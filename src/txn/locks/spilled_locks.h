#pragma once

#include <array>
#include <boost/unordered/unordered_flat_map.hpp>

#include "storage/spill/spill_set.h"
#include "txn/locks/lock_conflicts.h"
#include "txn/locks/lock_name.h"

namespace aerolith {

/// The row locks that large transactions have moved from the lock table to disk. Spilled locks have no wait queue: a
/// request that conflicts with one *promotes* it, which puts it back into the lock table until its owner releases it.
/// Thread-safe; methods that modify or list one owner's locks are called by that owner's fiber.
///
/// A request calls conflicts() without holding a mutex, because the call may read a file. It then takes the mutex of
/// the row's partition, compares epoch() with its earlier value, and retries if the spilled locks have changed.
class SpilledLocks {
  public:
    /// The lock modes that one acquisition added on one row.
    struct Lock {
        LockTag tag;
        LockMask mask;
        std::uint64_t position;  ///< the acquisition's LockOwner::position()
    };
    struct Conflict {
        LockOwner* owner;
        Lock lock;
    };

    bool any() const { return owner_count_.load() != 0; }
    std::uint64_t epoch() const { return epoch_.load(); }

    /// Writes the locks to disk. The caller then removes them from the lock table.
    Status add(LockOwner& owner, std::vector<Lock> locks, SpillSpace& space, const Pause& pause);
    /// Releases the owner's spilled locks acquired at or after `position`. Returns those that promote() has put back
    /// into the lock table, from which the caller must remove them.
    std::vector<Lock> release_from(LockOwner& owner, std::uint64_t position);
    /// Transfers the spilled locks of `owner` to `heir`. Returns those that promote() has also put back into the lock
    /// table.
    std::vector<Lock> transfer(LockOwner& owner, LockOwner& heir);
    /// Appends all spilled locks of the owner to `locks`.
    Status list(const LockOwner& owner, std::vector<LockName>& locks);

    /// Returns the locks on the row that other owners hold in one of the modes.
    Result<std::vector<Conflict>> conflicts(const LockOwner& requester, const LockTag& row,
                                            LockMask modes);
    /// Records that a spilled lock is back in the lock table. Returns false, and does nothing, if `epoch` is given and
    /// no longer equals epoch().
    /// REQUIRES: the mutex of the row's lock table partition is held.
    bool promote(const Conflict& conflict, std::optional<std::uint64_t> epoch);
    /// Returns the modes of the owner's spilled locks on the row that promote() has put back into the lock table, where
    /// they must stay.
    /// REQUIRES: the mutex of the row's lock table partition is held.
    LockMask promoted(const LockOwner& owner, const LockTag& row);

  private:
    static constexpr std::uint8_t kRowModes = 4;
    static constexpr std::uint64_t kNotPromoted = UINT64_MAX;

    struct OfOwner {
        OfOwner(LockOwner& owner, SpillSpace& space) : owner(&owner), locks(space) {}

        LockOwner* owner;  // guarded by mutex_
        SpillSet locks;
        /// For each row and mode that is back in the lock table (see promote()), the position of the oldest
        /// acquisition. Guarded by mutex_.
        boost::unordered_flat_map<LockTag, std::array<std::uint64_t, kRowModes>, LockTagHash>
            promoted;
    };
    static LockMask promoted_modes(const std::array<std::uint64_t, kRowModes>& positions);
    /// Returns the owner's spilled locks, or nullptr if it has none. REQUIRES: mutex_ is held.
    std::shared_ptr<OfOwner> find(const LockOwner& owner) const;

    mutable std::mutex mutex_;
    std::vector<std::shared_ptr<OfOwner>> owners_;
    std::atomic<std::size_t> owner_count_{0};
    std::atomic<std::uint64_t> epoch_{0};
};

}  // namespace aerolith
