#pragma once

#include <functional>
#include <map>
#include <mutex>
#include <string>

#include "cluster/placement/placement_members.h"
#include "cluster/replica/leadership.h"
#include "txn/placement/idle_groups.h"
#include "txn/placement/merge_candidate_finder.h"
#include "txn/placement/slice_loads.h"
#include "txn/protocol/group_messages.h"
#include "txn/protocol/reply.h"
#include "txn/protocol/ssi_messages.h"
#include "txn/protocol/xid_messages.h"
#include "txn/rows/committed_rows.h"
#include "txn/sequences/sequence_table.h"
#include "txn/system_leader/leader_sessions.h"
#include "txn/system_leader/proposed_locks.h"
#include "txn/system_leader/registration_gate.h"
#include "txn/system_leader/term_replica.h"

namespace aerolith {

class RaftReplica;
struct GroupPlacement;
struct ReplicaPolicy;

/// The node's components and settings that a LeaderTerm uses.
struct LeaderComponents {
    LeadershipSource& source;
    Replica& replica;
    MvccStore& store;
    Clock& clock;
    const ShardMap& map;
    std::size_t min_ingested_bytes;  ///< staged writes of this size become table files
    std::uint64_t shard_bytes;       ///< size at which a shard is split; 0 means never
    std::function<PlacementMembers()> placement_members;
    const RowSources* rows = nullptr;        ///< locates rows stored on other nodes
    const RaftReplica* byzantine = nullptr;  ///< same as `replica` in byzantine mode, else nullptr
    /// Temporary disk space for row locks; if nullptr, they stay in memory.
    SpillSpace* spill = nullptr;
    /// Sends a RecallMessage to a node, without blocking.
    std::function<void(RaftNode, const RecallMessage&)> recall_leases;
    std::uint32_t commit_groups = 0;  ///< ClusterTransactionsOptions::commit_groups
    SsiGuard disabled_ssi_guard = SsiGuard::kNone;
    bool skips_grace_period = false;  ///< only for the simulator; see GroupGuard::kGracePeriod
};

/// The leader's state for one Raft term: the lock table, the commit pipeline and the sequences. A term starts without
/// session locks, and each node then registers the locks that its sessions hold. Thread-safe.
class LeaderTerm {
  public:
    /// Creates the term and restores the locks of prepared transactions.
    /// REQUIRES: everything committed before the term has been applied.
    static Result<std::shared_ptr<LeaderTerm>> begin(RaftTerm term, const LeaderComponents& parts);

    RaftTerm term() const { return term_; }
    /// Executes a request and returns the encoded reply. `reader` is positioned after the request's kind, and the
    /// caller has checked the term.
    std::string answer(RaftNode from, LeaderRequest kind, FieldReader& reader, CancelToken& cancel);
    /// Executes a ReleaseRequest. Never blocks.
    void release(RaftNode from, const ReleaseRequest& request);

    /// Ends the registration phase and starts serving lock and commit requests. Locks that have not been registered by
    /// now are lost.
    void open() { gate_.open(); }
    bool is_open() const { return gate_.is_open(); }
    bool has_registered(RaftNode node);
    /// Returns the nodes that have sessions or a table lease.
    std::set<RaftNode> nodes_with_locks();
    /// Drops all sessions of a node that was removed or has restarted. Waits for their running requests.
    void drop_node(RaftNode node);
    /// Returns whether a session of another node waits for a lock of `node`, or any session for its table lease.
    bool blocks_other_nodes(RaftNode node);
    /// Proposes a DropLocks entry for an unreachable node, so that the node cannot register its locks with a later
    /// leader. Once the entry is applied, maintain() releases the locks.
    static void propose_drop_locks(const std::shared_ptr<LeaderTerm>& self, RaftNode node);
    /// Runs periodic work: releases the locks of dropped nodes, and recalls expired leases.
    void maintain();
    /// Runs periodic work: splits and merges shards, adjusts which nodes store which rows, and reads the outcomes of
    /// transaction IDs. Can block for seconds on an unreachable node.
    void maintain_shards();
    /// Ends the term because another node may be the leader. Waiting requests fail.
    void end();

  private:
    LeaderTerm(RaftTerm term, const LeaderComponents& parts, Timestamp recovered);

    /// Runs the request whose kKind is `kind`.
    template <class Request, class... Others>
    std::string dispatch(RaftNode from, LeaderRequest kind, FieldReader& reader,
                         CancelToken& cancel);
    template <class Request>
    std::string run(RaftNode from, FieldReader& reader, CancelToken& cancel);
    bool is_registered(RaftNode node, std::uint64_t incarnation);

    std::string done(const auto&... answer) {
        const std::string body = encode_fields(answer...);
        return encode_reply(Verdict::kDone, parts_.replica.visible(), body);
    }
    std::string failure(const Error& error);
    std::string stale();
    /// Runs `work` with the session's `busy` mutex held, and returns the encoded reply. `known` may supply the reply
    /// to a repeated request instead.
    std::string for_session(
        RaftNode from, const SessionHead& head,
        const std::function<std::string(LeaderSession&)>& work,
        const std::function<std::optional<std::string>(LeaderSession&)>& known = {});

    std::string take(RaftNode from, const RegisterRequest& request, CancelToken& cancel);
    std::string take(RaftNode from, const AcquireRequest& request, CancelToken& cancel);
    std::string take(RaftNode from, const AcquireRowsRequest& request, CancelToken& cancel);
    std::string take(RaftNode from, const AcquireAllRequest& request, CancelToken& cancel);
    std::string take(RaftNode from, const SettleRequest& request, CancelToken& cancel);
    std::string take(RaftNode from, const ReleaseAdvisoryRequest& request, CancelToken& cancel);
    std::string take(RaftNode from, const ListLocksRequest& request, CancelToken& cancel);
    std::string take(RaftNode from, const CheckDeadlockRequest& request, CancelToken& cancel);
    /// Makes deadlock checks include the waits for row locks in commit groups.
    void watch_group_waits();
    std::string take(RaftNode from, const BlockersRequest& request, CancelToken& cancel);
    std::string take(RaftNode from, const SnapshotRequest& request, CancelToken& cancel);
    std::string take(RaftNode from, const StageRequest& request, CancelToken& cancel);
    std::string take(RaftNode from, const CommitMessage& request, CancelToken& cancel);
    std::string take(RaftNode from, const AbandonRequest& request, CancelToken& cancel);
    std::string take(RaftNode from, const CloseRequest& request, CancelToken& cancel);
    std::string take(RaftNode from, const BeginSerializableRequest& request, CancelToken& cancel);
    std::string take(RaftNode from, const BeginSsiRequest& request, CancelToken& cancel);
    std::string take(RaftNode from, const SsiStepRequest& request, CancelToken& cancel);
    /// Serves an encoded Certification. Returns the commit timestamp, or 0 if the transaction must abort. The timestamp
    /// may be used only after a later call of issue_timestamps() has succeeded.
    Timestamp certify(std::string_view encoded);
    std::string take(RaftNode from, const TakeValuesRequest& request, CancelToken& cancel);
    std::string take(RaftNode from, const SetSequenceRequest& request, CancelToken& cancel);
    std::string take(RaftNode from, const SequenceStateRequest& request, CancelToken& cancel);
    std::string take(RaftNode from, const DropSequenceRequest& request, CancelToken& cancel);
    std::string take(RaftNode from, const PlaceShardsRequest& request, CancelToken& cancel);
    std::string take(RaftNode from, const ChangePlacementRequest& request, CancelToken& cancel);
    std::string take(RaftNode from, const IssueTimestampsRequest& request, CancelToken& cancel);
    std::string take(RaftNode from, const NewestTimestampRequest& request, CancelToken& cancel);
    std::string take(RaftNode from, const AllocateXidRequest& request, CancelToken& cancel);
    std::string take(RaftNode from, const XidSnapshotRequest& request, CancelToken& cancel);
    std::string take(RaftNode from, const XidStateRequest& request, CancelToken& cancel);
    bool tracks_xids() const { return !parts_.byzantine; }
    /// Ensures that a transaction that has not registered with this term can never commit, even under a later leader.
    Status fence_unregistered(CancelToken& cancel);
    /// Reports the transactions that the commit groups have committed up to `at` to xids_.
    Status read_committed_xids(Timestamp at, Deadline deadline, CancelToken& cancel);
    /// Returns the reply that `read` encodes, once xids_ is complete and final for the commits up to `at`.
    std::string read_xids(Timestamp at, CancelToken& cancel,
                          const std::function<std::string()>& read);
    /// Returns the first of `count` new timestamps, which are above all that any leader has issued.
    Result<OracleTime> issue_timestamps(std::uint32_t count, CancelToken& cancel);
    /// Returns a timestamp that covers the commits of all groups, for the reply to a lock request; 0 if there is none.
    Timestamp snapshot_of_groups(CancelToken& cancel);

    /// Returns false only in tests of the system group alone.
    bool uses_commit_groups() const { return parts_.commit_groups > 0; }
    /// Logs the entries that must precede all requests, unless they exist: the start or end of the checks of byzantine mode,
    /// and the first commit groups of a new cluster.
    Status log_first_entries(CancelToken& cancel);

    /// Returns a timestamp at or above every acknowledged commit. Without a lease, it waits for a quorum to confirm
    /// this node's leadership (Raft's ReadIndex). Returns nullopt if the leadership could not be confirmed.
    std::optional<Timestamp> latest(CancelToken& cancel);
    /// Returns the log entry that commits the request with its staged parts. Fails with 40001 if one is missing.
    Result<std::string> entry_with_parts(RaftNode from, const LeaderSession& session,
                                         const CommitMessage& request, CancelToken& cancel);
    /// Drops the expired sessions that are not executing a request. Returns whether none remains.
    bool drop_expired_sessions(RaftNode node);
    /// Fails if the term has ended, or if the previous change of shards or row placement is still undecided.
    /// REQUIRES: changing_map_ is held.
    Status check_last_change() const;
    /// Proposes a change of shards or placement, and waits for it. REQUIRES: changing_map_ is held.
    Status propose_change(std::string entry);
    using ChangeMap = std::function<Result<std::vector<Shard>>(const std::vector<Shard>& before)>;
    /// Changes the shard map and waits until the change has been applied on this node.
    Status change_map(const ChangeMap& change);
    /// Splits `shard` at the key `middle`, along with the shards of colocated tables. `group` selects the Raft group of
    /// the new half. `why` is appended to the description of the job that reports the split.
    Status split_shard(const Shard& shard, const std::string& middle, ShardStart::Group group,
                       std::string_view why);
    /// Splits those shards that are too large, among the ones at the positions for which `may_be_large` returns true.
    void split_large_shards(const std::vector<Shard>& shards,
                            const std::function<bool(std::size_t)>& may_be_large);
    /// Like change_map(), but can also change the rules of indexes and the commit groups.
    Status change_groups(const std::function<Status(GroupPlacement&)>& change);
    /// Executes PlacementChange::Kind::kAssign.
    Status assign_indexes(const PlacementChange& order);
    /// Executes PlacementChange::Kind::kAssignHistory.
    Status assign_history(const PlacementChange& order);
    /// Executes PlacementChange::Kind::kMove.
    Status move_group_replica(const PlacementChange& order);
    /// Executes PlacementChange::Kind::kRepair.
    Status begin_repairs(const std::set<RaftNode>& lost, CancelToken& cancel);
    Status advance_repairs();
    void maintain_commit_groups(std::int64_t now);
    /// Adapts the number of commit groups, and their members, to the nodes.
    Status resize_commit_groups();
    /// Erases the rules of indexes that were purged, or whose creation was rolled back.
    Status erase_unused_rules();
    /// Makes at most one change of the shard map, for load or size. Fails with 57P03 while keys are moving.
    Status balance_commit_groups(std::int64_t now);
    /// Moves or splits shards so that the groups get similar sizes. Returns whether it has changed the shard map.
    Result<bool> balance_by_size(const GroupPlacement& seen, const ShardAssignment& assignment);
    /// Sets the shard map, unless the placement is no longer `seen`.
    Status replace_map(const GroupPlacement& seen, const std::vector<Shard>& shards);
    /// Splits the keys `within` of `shard` into halves of similar size, if that is possible.
    Status halve_shard(const Shard& shard, const KeySpan& within, ShardStart::Group group);
    void merge_dropped_shards();
    bool install(RaftNode from, const RegisteredSession& registered);
    bool install_locks(LeaderSession& session, const RegisteredSession& registered);
    bool install_lock(LeaderSession& session, const LockName& lock, LockDuration duration);
    std::string commit(RaftNode from, LeaderSession& session, const CommitMessage& request,
                       CancelToken& cancel);

    struct Registered {
        std::uint64_t incarnation = 0;
        std::string answer;
    };

    const RaftTerm term_;
    LeaderComponents parts_;
    TermReplica replica_;
    LockTable locks_;
    TableLeases table_leases_;
    PreparedLocks prepared_;
    SequenceTable sequences_;
    XidRegistry xids_{sequences_, replica_};
    ProposedLocks proposed_locks_;
    CommitPipeline commits_;
    LeaderSessions sessions_;
    RegistrationGate gate_;
    std::atomic<bool> ended_{false};
    std::atomic<bool> lacks_first_entries_{false};  // until log_first_entries() has succeeded
    std::atomic<bool> has_fenced_{false};
    FiberMutex registering_;
    FiberMutex reading_xids_;
    Timestamp xids_read_through_;  // under reading_xids_
    std::mutex mutex_;
    std::map<RaftNode, Registered> registered_;
    /// The nodes with an undecided DropLocks entry. Their requests are refused: a node can apply the entry before this
    /// one does, and would assume that it does not concern the locks granted afterwards.
    std::set<RaftNode> being_dropped_;
    std::vector<RaftNode> nodes_to_drop_;
    std::map<RaftNode, RaftIndex> dropped_at_;  // the index of each node's last DropLocks
    // Used only by maintain_shards()
    std::int64_t maintain_shards_at_ = 0;
    std::int64_t rates_settle_at_ = 0, measure_sizes_at_ = 0;
    SliceLoads slice_loads_;
    IdleGroups idle_groups_;
    MergeCandidateFinder small_;
    FiberMutex changing_map_;
    std::optional<PendingProposal> last_change_;  // under changing_map_
};

}  // namespace aerolith
