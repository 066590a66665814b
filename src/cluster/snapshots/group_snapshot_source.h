#pragma once

#include "cluster/replica/raft_replica.h"
#include "cluster/state/snapshot_transfer.h"

namespace aerolith {

// Requests about one group; see snapshot_transfer.h for the snapshot request and response.
//   kGroupSnapshotTag(u8) group(u64) snapshot request -> GC horizon(u64) snapshot response
//   kGroupPositionTag(u8) group(u64)                  -> the group's AppliedState, which is durable
// A snapshot of a commit group has the applied state, the group's records, its rows and their history, in that order.
inline constexpr std::uint8_t kGroupSnapshotTag = 202;
inline constexpr std::uint8_t kGroupPositionTag = 203;

using NodeReplicas = std::vector<std::shared_ptr<RaftReplica>>;
/// Keeps all commit groups from applying entries. One group's entries can change rows that another still claims.
/// REQUIRES: `replicas` is in ascending order of the groups.
std::vector<std::unique_lock<std::mutex>> hold_commit_groups(const NodeReplicas& replicas);

/// Returns iterators over a snapshot of the replica's group. Fails with 57P03 if the replica has no rows, is behind
/// `least`, or is_overtaken().
Result<SnapshotExport::Sources> group_snapshot_sources(RaftReplica& replica,
                                                       const NodeReplicas& all, MvccStore& store,
                                                       const MinAppliedIndexes& least);
/// Starts a snapshot of those sources, in chunks of about `chunk_bytes`.
Result<std::unique_ptr<SnapshotExport>> export_group(RaftReplica& replica, const NodeReplicas& all,
                                                     MvccStore& store,
                                                     const MinAppliedIndexes& least,
                                                     std::size_t chunk_bytes);
/// Returns the replica's encoded AppliedState after making it durable. Fails with 57P03 if the replica has no rows.
Result<std::string> durable_group_position(RaftReplica& replica, MvccStore& store);
/// Returns the error (57P03) of a node that cannot answer for the group.
Error no_rows_of_group(std::uint64_t group);
/// Returns whether this node's copy of the group has a lost share (StoredShare), and so needs a snapshot.
Result<bool> lacks_cloned_rows(MvccStore& store, std::uint64_t group);

}  // namespace aerolith
