#pragma once

#include <optional>

#include "common/error.h"
#include "txn/locks/lock_table.h"

namespace aerolith {

/// The wait-for graph of a lock table, used for deadlock detection. REQUIRES: all partitions of the table stay locked
/// for the lifetime of this object.
class LockGraph {
  public:
    explicit LockGraph(LockTable& table);
    /// Checks for a cycle through `start` and tries to break it by reordering a wait queue, as PostgreSQL does for soft
    /// deadlocks. Returns the deadlock error (40P01) if a cycle remains, otherwise nullopt.
    std::optional<Error> resolve(const LockOwner& start);
    /// Returns PostgreSQL's deadlock error if `start` transitively waits for itself, otherwise nullopt.
    std::optional<Error> find_cycle(const LockOwner& start);
    /// Returns the owners that block `waiter`: first the holders of conflicting locks, then the owners of conflicting
    /// requests that are ahead in the queue.
    std::vector<const LockOwner*> blockers(const LockWaiter& waiter) const;

  private:
    struct Step {
        const LockWaiter* waiter;
        const LockOwner* blocker;
    };
    bool visit(const LockOwner& owner, const LockOwner& start);
    bool follow(const LockWaiter& waiter, const LockOwner& blocker, const LockOwner& start);
    bool let_pass(const Step& step, const LockOwner& start);
    Error describe() const;

    LockTable& table_;
    std::vector<Step> path_;
    std::vector<const LockOwner*> visited_;
};

}  // namespace aerolith
