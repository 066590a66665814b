#pragma once

#include <map>
#include <optional>

#include "common/error.h"
#include "txn/locks/lock_table.h"

namespace aerolith {

/// The wait-for graph of a lock table, used for deadlock detection. REQUIRES: all partitions of the table stay locked
/// for the lifetime of this object.
class LockGraph {
  public:
    explicit LockGraph(LockTable& table);
    /// Adds the `remote` waits, except for those of deadlock victims other than the process `checker`. REQUIRES: the
    /// table's list of owners is locked too, and `remote` outlives this object.
    LockGraph(LockTable& table, const RemoteWaits& remote, std::int32_t checker);
    /// Returns the node of a waiting process, or nullptr. REQUIRES: the graph was constructed with remote waits.
    const LockOwner* find_waiting(std::int32_t process_id) const;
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
        const LockOwner* owner;  ///< has a remote wait unless it waits in the table
        const LockOwner* blocker;
    };
    /// Returns the owners for which `owner` waits, in the table or remotely.
    std::vector<const LockOwner*> awaited_by(const LockOwner& owner) const;
    /// Returns the node that has the waits of `owner`.
    const LockOwner& waiting_node_of(const LockOwner& owner) const;
    bool let_pass(const Step& step, const LockOwner& start);
    Error describe() const;

    LockTable& table_;
    /// The table may have no owner for a remote waiter, so `node` represents it.
    struct RemoteWaiter {
        explicit RemoteWaiter(const RemoteWait& wait)
            : node(wait.process_id), blockers(wait.blockers) {
            node.set_transaction_id(wait.transaction_id);
        }
        LockOwner node;
        std::span<const std::int32_t> blockers;
    };
    std::map<std::int32_t, RemoteWaiter> remote_;
    std::map<std::int32_t, const LockOwner*> waiting_;  // in the table, by process
    std::vector<Step> path_;
};

}  // namespace aerolith
