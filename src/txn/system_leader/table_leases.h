#pragma once

#include <array>
#include <map>
#include <set>

#include "cluster/raft/raft_types.h"
#include "common/mutex_held.h"
#include "txn/locks/lock_table.h"

namespace aerolith {

/// The leader's record of table leases. A node that has a lease on a table grants weak locks (kWeakModes) on it itself,
/// and reports them later. A request that conflicts with weak locks first recalls the leases on its table, which moves
/// their locks into the LockTable. Each node has at most one lease, which covers a growing set of tables. Lease numbers
/// start at 1 and ascend within a term. Only cover_catalog() depends on clocks. Thread-safe.
///
/// GatewayTableLease is the other side; see docs/internals/table-leases.md.
class TableLeases {
  public:
    /// Asks `node` to return its lease. Called repeatedly, from any thread; must not block.
    using Recall = std::function<void(RaftNode node, std::uint64_t lease)>;

    TableLeases(LockTable& locks, Recall recall) : locks_(locks), recall_(std::move(recall)) {}

    /// Makes every lease cover kCatalogLock. Requests for that lock then also wait for `grace_period` after this call
    /// and after each revocation; see CatalogLease. Call it at the start of the term.
    void cover_catalog(Clock& clock, std::chrono::milliseconds grace_period);

    /// Adds `tables` to the lease of `node`, and returns the lease's number. Returns 0 if the lease is being recalled,
    /// or if a strong lock on one of the tables is held, requested or likely to be requested again.
    std::uint64_t try_grant(RaftNode node, std::span<const LockName> tables);
    /// Returns the number of the node's lease, also during a recall; 0 if it has none.
    std::uint64_t lease_of(RaftNode node);
    std::set<RaftNode> holders();
    /// Ends the node's lease if its number is at most `through`. Unreported locks under it become invalid. Without
    /// `through`, this is a revocation, of which the node may not know.
    void end(RaftNode node, std::uint64_t through = UINT64_MAX);

    /// Like LockTable::acquire(), but first recalls the leases that may hide a conflicting lock. It waits for their
    /// return regardless of `policy`.
    Result<LockOutcome> acquire(LockOwner& owner, const LockName& lock, WaitPolicy policy,
                                CancelToken& cancel);
    /// Returns whether a call of acquire() is waiting for the lease of `node`.
    bool is_awaited(RaftNode node);
    /// Recalls all current leases, and waits for their return until `deadline` or a cancellation.
    void recall_all(Deadline deadline, CancelToken& cancel);
    /// Recalls old leases without waiting, so that the failure of an idle node delays no DDL. Call it periodically.
    void recall_expired();
    /// Ends all current and future waits.
    void close();

  private:
    static constexpr std::chrono::seconds kDuration{2};

    struct Lease {
        std::uint64_t number = 0;
        Deadline expiry;
        bool is_recalled = false;
        std::set<std::uint64_t> tables;
    };
    using Filter = std::function<bool(const Lease&)>;

    /// Sends a recall for each matching lease, and returns whether there was one.
    bool send_recalls(const Filter& matches);
    /// Waits until no lease matches. Fails with 55P03 at `deadline`, 57P03 after close(), or the error of `cancel`.
    Status recall_and_wait(const Filter& matches, Deadline deadline, CancelToken& cancel);
    /// REQUIRES: mutex_ is held.
    void start_grace_period() {
        DEBUG_ASSERT(is_held(mutex_) && grace_period_);
        grace_ends_ = {clock_->monotonic_nanos() + grace_period_->count()};
    }
    Status await_grace_period(CancelToken& cancel);
    std::optional<Deadline>& backoff_of(std::uint64_t table) {
        return backoffs_[table % backoffs_.size()];
    }

    LockTable& locks_;
    const Recall recall_;
    std::mutex mutex_;
    std::map<RaftNode, Lease> leases_;
    std::uint64_t last_number_ = 0;
    std::multiset<std::uint64_t> requested_;  // the tables of the strong requests in acquire()
    std::array<std::optional<Deadline>, 251> backoffs_;
    std::vector<std::shared_ptr<Event>> waiters_;
    bool closed_ = false;
    // Set by cover_catalog()
    Clock* clock_ = nullptr;
    std::optional<std::chrono::nanoseconds> grace_period_;
    Deadline grace_ends_{0};
};

}  // namespace aerolith
