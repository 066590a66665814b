#pragma once

#include "cluster/shards/group_ownership.h"
#include "cluster/snapshots/checkpoint_messages.h"
#include "cluster/snapshots/group_snapshot_source.h"

namespace aerolith {

/// The checkpoints that this node keeps for nodes that need a snapshot in byzantine mode. Thread-safe.
class Checkpoints {
  public:
    /// `replicas` returns the node's replicas in ascending order of their groups.
    Checkpoints(MvccStore& store, Clock& clock, std::function<NodeReplicas()> replicas)
        : store_(store), clock_(clock), replicas_(std::move(replicas)) {}

    /// Does not wait for the replica.
    Result<TakeCheckpoint::Answer> serve(RaftNode from, RaftReplica& replica,
                                         const TakeCheckpoint& request);
    /// Fails with 57P03 if there is no such checkpoint, or if it lacks row versions above the requested horizons.
    Result<std::string> serve(RaftNode from, RaftReplica& replica, const ReadCheckpoint& request);
    /// Releases the checkpoints that have not been used for a minute. Each keeps files of the store from being deleted.
    void expire();

  private:
    struct Checkpoint {
        std::mutex mutex;
        SnapshotExport::Sources sources;
        GroupOwnership ownership;
        std::optional<IndexHorizons> horizons;  ///< set once the checkpoint is taken
        std::optional<SnapshotExport> chunks;   ///< replaces `sources` with the first read
    };
    struct Slot {
        std::uint64_t transfer = 0;
        std::int64_t used_at = 0;
        std::shared_ptr<Checkpoint> checkpoint;
    };

    /// Returns nullptr unless the node's checkpoint of the group belongs to `transfer`.
    std::shared_ptr<Checkpoint> find(RaftNode from, std::uint64_t group, std::uint64_t transfer);
    /// REQUIRES: the caller is the replica's thread.
    Status take(RaftReplica& replica, Checkpoint& checkpoint);

    MvccStore& store_;
    Clock& clock_;
    const std::function<NodeReplicas()> replicas_;
    std::mutex mutex_;
    std::map<std::pair<RaftNode, std::uint64_t>, Slot> slots_;  // by sender and group
};

}  // namespace aerolith
