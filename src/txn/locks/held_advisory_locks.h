#pragma once

#include <atomic>
#include <boost/unordered/unordered_flat_map.hpp>
#include <cstdint>
#include <memory>
#include <vector>

#include "txn/locks/lock_conflicts.h"
#include "txn/locks/lock_tag.h"

namespace aerolith {

/// The advisory locks of one session and of its transaction, by tag and mode. Lookups and changes take constant time.
class HeldAdvisoryLocks {
  public:
    using Lock = std::pair<LockTag, std::uint8_t>;
    /// The number of locks that several sessions hold together.
    using Tally = std::atomic<std::int64_t>;

    HeldAdvisoryLocks() = default;
    HeldAdvisoryLocks(const HeldAdvisoryLocks&) = delete;
    ~HeldAdvisoryLocks();

    /// Returns the tally that includes these locks, or nullptr if there is none.
    const Tally* tally() const { return tally_.get(); }
    /// Includes these locks in `tally` from now on. REQUIRES: tally() == nullptr.
    void count_in(std::shared_ptr<Tally> tally);

    /// Returns how often the session has acquired the lock at session level and not released it.
    std::uint64_t session_count(const LockTag& tag, std::uint8_t mode) const;
    void set_session_count(const LockTag& tag, std::uint8_t mode, std::uint64_t count);
    /// Returns the number of session-level locks.
    std::size_t session_size() const { return session_size_; }
    /// Returns the session-level locks, in no particular order.
    std::vector<Lock> session_locks() const;
    /// Returns the modes in which the session holds `tag` at session level.
    LockMask session_modes(const LockTag& tag) const;
    /// Removes all session-level locks.
    void clear_session();

    bool is_in_transaction(const LockTag& tag, std::uint8_t mode) const;
    /// Records whether the transaction holds `tag` in each of `modes`.
    void set_in_transaction(const LockTag& tag, LockMask modes, bool is_held);

  private:
    struct Levels {
        std::uint64_t session_count = 0;
        bool is_in_transaction = false;
    };
    struct Hash {
        std::size_t operator()(const Lock& lock) const {
            return LockTagHash{}(lock.first) + lock.second * std::size_t{0x9E3779B97F4A7C15u};
        }
    };

    Levels levels(const Lock& lock) const;
    void set_levels(const Lock& lock, Levels levels);

    boost::unordered_flat_map<Lock, Levels, Hash> locks_;
    std::size_t session_size_ = 0;
    std::shared_ptr<Tally> tally_;
};

}  // namespace aerolith
