#pragma once

#include "cluster/shards/group_ownership.h"
#include "cluster/snapshots/group_snapshot_source.h"
#include "runtime/jobs.h"

namespace aerolith {

struct GroupCopyHost {
    MvccStore& store;
    Clock& clock;
    FetchState fetch;
    /// Returns the nodes that can be asked for a snapshot.
    std::function<std::vector<RaftNode>()> others;
    /// Returns the node's replicas in ascending order of their groups.
    std::function<NodeReplicas()> replicas;
    /// How long a dormant replica must have received no entry before it erases its rows.
    std::int64_t idle_nanos = 0;
    std::function<void(Severity, const std::string&)> report;
};

/// Maintains this node's copy of the rows and records of one commit group: replaces it with a snapshot when the replica
/// requests one, and erases it when the node has left the group. While the copy is incomplete, the store has
/// state_names::incomplete_group() and the replica is suspended. The Raft log and the applied state are never erased,
/// because they record what the replica has acknowledged. Used by one thread.
class GroupCopy {
  public:
    GroupCopy(GroupCopyHost host, std::shared_ptr<RaftReplica> replica);

    /// Does a limited amount of work without waiting for other nodes. Returns whether more can be done at once.
    bool step();
    /// Returns whether step() has nothing to do but periodic checks.
    bool is_idle() const { return phase_ == Phase::kIdle && !replica_->needs_state(); }
    /// Returns whether step() has seen that the directory marks the group as deleted.
    bool is_deleted() const { return is_deleted_; }
    /// Durably erases the copy of a deleted group, and records kDeletedRecord. REQUIRES: the replica has been stopped.
    Status erase_for_good();

    /// The state_names::group_record() that keeps the node from opening the group's replica.
    static constexpr std::string_view kDeletedRecord = "!deleted";

  private:
    enum class Phase : std::uint8_t { kIdle, kInstalling, kResuming, kLeaving };
    /// Receives a result on another thread.
    struct Response {
        std::optional<Result<std::string>> body;
        std::atomic<bool> has_arrived{false};
    };

    Result<bool> advance();
    void ask(RaftNode node, std::string request);

    Status begin_install();
    Status request_chunk(std::uint64_t transfer);
    Status take_chunk(std::string_view response);
    Status write_chunk(const SnapshotChunk& chunk);
    /// Stores the snapshot's ownership, and erases the rows that earlier owners have left in its keys.
    Status claim_keys(StoreBatch& batch);
    Status finish_install();

    void resume();

    /// Makes a replica without rows a witness, or the reverse, as the directory specifies. Returns whether it did.
    Result<bool> change_witness_role();
    void watch_membership();
    void ask_next_successor();
    Status take_position(std::string_view response);

    Status erase();

    const GroupCopyHost host_;
    const std::shared_ptr<RaftReplica> replica_;
    const std::uint64_t group_;
    bool must_erase_;
    bool is_deleted_ = false;
    Phase phase_ = Phase::kIdle;
    std::shared_ptr<Response> response_;  // set unless the phase is kIdle
    std::int64_t retry_at_ = 0;
    SqlState reported_ = SqlState::kCannotConnectNow;  // the last failure in the server log

    // Installation
    std::optional<Job> job_;
    std::size_t attempts_ = 0;
    RaftNode source_ = 0;
    std::uint32_t chunk_ = 0;
    std::string keys_record_, clock_record_;  // of the snapshot; see GroupOwnership
    std::optional<GroupOwnership> claimed_;
    Timestamp horizon_;
    std::string applied_;  // the snapshot's AppliedState, which is written last

    // Leaving, or becoming a witness
    std::int64_t check_role_at_ = 0;
    bool has_tried_witness_ = false;  // if resuming fails, the replica needs a snapshot
    RaftNode witness_ = 0;            // the planned one
    bool is_planned_ = false;         // whether the directory makes this node a member
    RaftIndex idle_index_ = 0;
    std::int64_t idle_since_ = 0;
    std::vector<RaftNode> successors_;  // voters that have yet to confirm their copy
};

}  // namespace aerolith
