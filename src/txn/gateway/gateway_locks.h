#pragma once

#include <functional>
#include <mutex>
#include <vector>

#include "cluster/state/origin_registry.h"
#include "txn/gateway/gateway_session.h"
#include "txn/gateway/gateway_table_lease.h"
#include "txn/gateway/leader_client.h"
#include "txn/gateway/snapshot_batcher.h"
#include "txn/locks/lock_manager.h"

namespace aerolith {

class CommitGroups;

/// Implements locking for this node's sessions by sending requests to the leader's lock table. Each session's locks are
/// also recorded locally, to avoid repeated requests and to re-register them with a new leader after a failover.
class GatewayLocks final : public LockManager {
  public:
    /// `max_bytes` limits the local memory for one transaction's row locks. `wake_maintenance` must schedule a prompt call
    /// of maintain().
    GatewayLocks(LeaderClient& client, SnapshotBatcher& snapshots, OriginRegistry& origins,
                 std::size_t max_bytes, std::function<void()> wake_maintenance)
        : client_(client),
          snapshots_(snapshots),
          origins_(origins),
          max_bytes_(max_bytes),
          wake_maintenance_(std::move(wake_maintenance)) {}

    void attach(LockOwner& owner) override;
    void detach(LockOwner& owner) override;
    Result<LockOutcome> acquire(LockOwner& owner, const LockTag& tag, std::uint8_t mode,
                                WaitPolicy policy, CancelToken& cancel) override;
    Status check_not_lost(LockOwner& owner, CancelToken& cancel) override;
    Result<std::optional<Timestamp>> acquire_all(LockOwner& owner, std::span<const Wanted> wanted,
                                                 CancelToken& cancel) override;
    std::size_t lock_ahead(LockOwner& owner, std::span<const Wanted> rows,
                           CancelToken& cancel) override;
    bool claim_rows(LockOwner& owner, std::span<const LockTag> rows) override;
    bool holds(const LockOwner& owner, const LockTag& tag, std::uint8_t mode) override;
    Status bound_memory(LockOwner& owner, const StopRequest* cancel) override;
    Result<std::vector<LockName>> held(LockOwner& owner) override;
    void release_after(LockOwner& owner, std::size_t position) override;
    void end_transaction(LockOwner& owner) override;
    Result<LockOutcome> acquire_advisory(LockOwner& owner, const LockTag& tag, std::uint8_t mode,
                                         LockDuration duration, WaitPolicy policy,
                                         CancelToken& cancel) override;
    bool release_advisory(LockOwner& owner, const LockTag& tag, std::uint8_t mode) override;
    void release_all_advisory(LockOwner& owner) override;
    std::vector<Listed> list() override;
    std::vector<std::int32_t> blockers(std::int32_t process_id) override;

    /// Runs one round of background work: registers the sessions' locks with a new leader, returns the table lease, and
    /// resends unconfirmed releases. Blocks for the leader's replies. Returns false if the leader could not be reached;
    /// the caller should then retry soon.
    bool maintain();
    /// Schedules the return of the recalled lease. Does not block.
    void on_recall(const RecallMessage& recall);

    /// Includes the row locks of `groups` in list() and blockers(). REQUIRES: no session is attached.
    void set_groups(CommitGroups& groups) { groups_ = &groups; }
    /// Returns nullptr only in tests of the system group alone.
    CommitGroups* groups() const { return groups_; }
    /// Returns the attached sessions.
    std::vector<GatewaySessionPtr> sessions();
    /// Returns the epoch in which the owner's locks are intact, or 40001 if they are lost. `applied` returns the system
    /// group's applied index.
    Result<LockEpoch> lock_epoch(LockOwner& owner, const std::function<RaftIndex()>& applied,
                                 CancelToken& cancel);

    /// Takes a snapshot, and extends the CatalogLease if this node has a table lease.
    Result<SnapshotBatcher::Answer> renew_catalog_lease(CancelToken& cancel);
    /// Returns CatalogLease::valid_since() for the current table lease. REQUIRES: groups() is not null.
    std::optional<Timestamp> catalog_lease_start();
    /// Implements Transaction::lock_relations_locally(). REQUIRES: groups() is not null.
    Result<bool> lock_under_catalog_lease(LockOwner& owner, std::span<const Wanted> tables);

    // --- For commits
    static GatewaySession& session_of(const LockOwner& owner) { return *owner.gateway_; }
    /// Sends a request that changes the session's state at the leader, and retries until a leader replies. `make`
    /// encodes the request for a fresh request number. `accept` is called with session.mutex held when a successful
    /// reply arrives in the session's current term.
    Status ask(GatewaySession& session, CancelToken& cancel,
               const std::function<std::string(const RequestHead&, const SessionHead&,
                                               std::uint64_t number)>& make,
               const std::function<Status(const Reply&, std::uint64_t number)>& accept);
    /// Moves the session to the Raft term of `leader`, as ask() does before each request. Returns false if the session
    /// is already in a later term, and 40001 if it has lost its locks. REQUIRES: session.mutex is held.
    Result<bool> prepare(GatewaySession& session, const Leadership& leader);
    /// Marks the session's locks as lost, which fails its transaction. Terminates the session if it has session-level
    /// advisory locks. REQUIRES: session.mutex is held.
    void lose(GatewaySession& session);
    /// Sends the session's pending lock release to the leader. If `needs_confirmation`, the locks may block other
    /// transactions, and the call waits for the leader's confirmation.
    void send_release(GatewaySession& session, bool transaction_ended, bool needs_confirmation);

  private:
    Result<LockOutcome> acquire_as(LockOwner& owner, AcquireKind kind, const LockTag& tag,
                                   std::uint8_t mode, WaitPolicy policy, CancelToken& cancel);
    /// Takes the table locks under this node's table lease, and returns a snapshot as acquire_all() does. Returns
    /// nullopt, and locks nothing, if the lease does not cover them.
    Result<std::optional<Timestamp>> lock_tables_under_lease(GatewaySession& session,
                                                             std::span<const LockName> tables,
                                                             CancelToken& cancel);
    /// Returns the table lease under which the session can take these locks, if any. REQUIRES: session.mutex is held.
    Result<std::optional<TableLeaseId>> usable_table_lease(GatewaySession& session,
                                                           const Leadership& leader,
                                                           std::span<const LockName> tables);
    /// Takes a snapshot. With commit groups, a reply that names `lease` extends the CatalogLease.
    Result<SnapshotBatcher::Answer> snapshot_confirming(TableLeaseId lease, CancelToken& cancel);
    void detect_dropped_advisory_locks();
    /// Requests a batch of locks. `count_held` extracts from the reply how many leading locks of `names` were acquired.
    template <class Request>
    Status ask_for_many(GatewaySession& session, const std::vector<LockName>& names,
                        CancelToken& cancel,
                        const std::function<Result<std::size_t>(const Reply&)>& count_held);
    bool register_sessions(const Leadership& leadership);
    std::string gather(const Leadership& leadership);
    /// With `must_send`, sends the request even if it is empty.
    bool settle(const Leadership& leader, bool must_send);
    static void settled(GatewaySession& session, const Release& release, const Leadership& leader);

    /// The most table locks that a session takes under the lease without reporting them.
    static constexpr std::size_t kMaxLeasedBatch = 64;
    /// The maximum number of locks that fit in the message that registers this node's locks with a new leader.
    static constexpr std::size_t kMaxRegistered = 1'500'000;

    LeaderClient& client_;
    SnapshotBatcher& snapshots_;
    GatewayTableLease table_lease_;
    CommitGroups* groups_ = nullptr;
    OriginRegistry& origins_;
    const std::size_t max_bytes_;
    const std::function<void()> wake_maintenance_;
    std::mutex sessions_mutex_;
    std::vector<GatewaySessionPtr> sessions_;
    std::vector<std::uint64_t> ended_;  // closed sessions that the leader may still know
    std::uint64_t next_id_ = 1;
    // Used only by maintain()
    Leadership registering_;
    std::string registration_;
    bool registered_ = false;
    LeaderWatch::Request unanswered_;  // from the first attempt of a request to its success
};

}  // namespace aerolith
