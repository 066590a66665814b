#pragma once

#include <array>
#include <boost/unordered/unordered_flat_map.hpp>
#include <functional>
#include <set>

#include "txn/locks/lock_owner.h"

namespace aerolith {

/// Records which transactions lock rows of each index, and lets the only such transaction *lease* the index. Until it
/// returns the lease, its own node grants its row locks without a network call. A request of another transaction
/// recalls the lease and waits for it (callback locking; Carey, Franklin and Zaharioudakis, SIGMOD 1994).
/// Thread-safe; each owner is used by one fiber at a time.
class IndexLeases {
  public:
    /// Registers that `owner` locks rows of `index`, first waiting for the return of another owner's lease. Fails with
    /// 55P03 after the owner's lock_timeout, or with the error of `cancel`. Returns false after close().
    Result<bool> enter(LockOwner& owner, std::uint32_t index, CancelToken& cancel);
    /// Like enter(), but returns false instead of waiting.
    bool try_enter(LockOwner& owner, std::uint32_t index);
    /// Unregisters `owner` from all indexes. REQUIRES: it holds no row locks.
    void leave(LockOwner& owner);

    /// Leases `index` to `owner`. Returns false if another owner has entered it, or if a lease of it was recently
    /// recalled. `recall` asks for the lease's return; it is called repeatedly, from any thread, and must not block.
    bool try_lease(LockOwner& owner, std::uint32_t index, std::function<void()> recall);
    /// Ends all leases of `owner`. REQUIRES: the row locks granted under them are in the lock table, or released.
    void end_leases(LockOwner& owner);

    /// Returns whether a request has waited for a current lease of one of the `holders`.
    bool is_awaited(const std::set<const LockOwner*>& holders);

    /// Ends all current and future waits.
    void close();

  private:
    struct Index {
        std::size_t owners = 0;
        const LockOwner* holder = nullptr;
        std::function<void()> recall;
        std::vector<std::shared_ptr<Event>> waiters;
    };
    static void end_lease(Index& index);
    std::optional<Deadline>& backoff_of(std::uint32_t index) {
        return backoffs_[index % backoffs_.size()];
    }

    std::mutex mutex_;
    boost::unordered_flat_map<std::uint32_t, Index> indexes_;
    std::array<std::optional<Deadline>, 251> backoffs_;
    bool closed_ = false;
};

}  // namespace aerolith
