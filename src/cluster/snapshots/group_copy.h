#pragma once

#include "cluster/shards/group_ownership.h"
#include "cluster/snapshots/group_snapshot_source.h"
#include "cluster/snapshots/snapshot_installer.h"

namespace aerolith {

struct GroupCopyHost {
    MvccStore& store;
    Clock& clock;
    FetchState fetch;
    std::function<std::unique_ptr<SnapshotStream>(std::uint64_t group)> open_stream;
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
class GroupCopy final : private SnapshotTarget {
  public:
    GroupCopy(GroupCopyHost host, std::shared_ptr<RaftReplica> replica);

    /// Does a limited amount of work without waiting for other nodes. Returns whether more can be done at once.
    bool step();
    /// Returns whether step() has nothing to do but periodic checks.
    bool is_idle() const {
        return !installer_.is_running() && !position_ && !*is_resuming_ && !replica_->needs_state();
    }
    /// Returns whether step() has seen that the directory marks the group as deleted.
    bool is_deleted() const { return is_deleted_; }
    /// Durably erases the copy of a deleted group, and records kDeletedRecord. REQUIRES: the replica has been stopped.
    Status erase_for_good();

    /// The state_names::group_record() that keeps the node from opening the group's replica.
    static constexpr std::string_view kDeletedRecord = "!deleted";

  private:
    Result<bool> advance();

    Result<RaftIndex> min_index() override;
    Result<bool> begin_install(const SnapshotChunk& first, Timestamp horizon) override;
    Status write_chunk(const SnapshotChunk& chunk) override;
    /// Stores the snapshot's ownership, and erases the rows that earlier owners have left in its keys.
    Status claim_keys(StoreBatch& batch);
    Status finish_install(RaftNode source) override;

    void resume();

    /// Makes a replica without rows a witness, or the reverse, as the directory specifies. Returns whether it did.
    Result<bool> change_witness_role();
    /// Asks another voter for its position, before a copy with lost shares is given up.
    void find_complete_copy();
    void watch_membership();
    void ask_next_successor();
    Status take_position(std::string_view response);

    Status erase();

    const GroupCopyHost host_;
    const std::shared_ptr<RaftReplica> replica_;
    const std::uint64_t group_;
    bool must_erase_;
    bool is_deleted_ = false;
    const std::shared_ptr<std::atomic<bool>> is_resuming_ = std::make_shared<std::atomic<bool>>();
    std::int64_t retry_at_ = 0;
    SqlState reported_ = SqlState::kCannotConnectNow;  // the last failure in the server log

    // Installation
    SnapshotInstaller installer_{group_, *this, host_.open_stream(group_)};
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
    std::vector<RaftNode> successors_;       // voters that have yet to confirm their copy
    std::optional<StateResponse> position_;  // of the last of them
    std::size_t complete_copy_attempts_ = 0;
};

}  // namespace aerolith
