#pragma once

#include <cstdint>
#include <string>
#include <string_view>

#include "storage/timestamp.h"

namespace aerolith::state_names {

// Keys of the `state` column family. They are stored on disk and must never change. Numbers are big endian in keys and
// little endian in values.
//   applied group(u64)                  -> see AppliedState
//   first state group(u64)              -> the AppliedState with which the commit group was created
//   takeover                            -> present while a snapshot installation is incomplete
//   timestamp                           -> high-water mark(u64), see TimestampAdvance
//   sequence oid(u32) generation(u64)   -> see SequenceAdvance
//   dropped commit(u64) index id(u32)   -> empty; the index is deleted once the GC horizon passes the commit
//   shard id(u64)                       -> see StoredShardMap
//   member node(u64)                    -> the node's peer address; empty if the node was removed
//   public key node(u64)                -> the node's Ed25519 key; it stays if the node is removed
//   evidence node(u64)                  -> see signing/evidence.h
//   standing node(u64)                  -> see node_admin_state.h
//   labels node(u64)                    -> see node_labels.h
//   version                             -> cluster version(u32), see cluster_version.h; absent: the oldest
//   replication                         -> see ReplicationModeChange; absent: never changed
//   approvals                           -> see GovernedState
//   enrolment                           -> see EnrolmentRecord; absent unless the nodes hold the CA's key
//   digests index(u64)                  -> the plan of a TakeDigests
//   digests index(u64) node(u64)        -> see NodeDigests
//   indexes dropped                     -> index(u64) of the last DropIndex in the log, highest dropped_at(u64) of any
//   unlogged load                       -> index(u64) of the entry after the last UnloggedLoad
//   commit slot node(u64) slot(u32)     -> index(u64), see CommitTicket
//   commit slot floor                   -> index(u64) of the last SetReplication; no slot counts as lower
//   table locks table(u32)              -> timestamp(u64) for each lock mode, see CommitChecker
//   lock traces bucket(u32)             -> see LockTraces
//   locks dropped node(u64)             -> index(u64) of the last DropLocks for the node
//   active commit groups                -> see GroupDirectory
//   assigned keys group(u64)            -> see read_assigned_keys()
//   repair group(u64)                   -> see GroupRepair
//   index rule id(u32)                  -> see IndexRule
//   group group(u64) name               -> see GroupCommit
//   group 0(u64) group(u64)             -> empty; present while this node lacks rows of the group, see GroupCopy
//   group 0(u64) group(u64) horizon     -> GC horizon(u64) of the node that provided the group's last snapshot
//   erased index id(u32)                -> index(u64) of its DropIndex; only with commit groups
//   snapshot installed                  -> index(u64) at which this node installed a snapshot
//   snapshot horizon                    -> GcHorizon::recorded() of the node that exports a snapshot

inline constexpr std::string_view kTimestampHighWater = "timestamp";
inline constexpr std::string_view kShardPrefix = "shard ";
inline constexpr std::string_view kAppliedPrefix = "applied ";
inline constexpr std::string_view kFirstStatePrefix = "first state ";
inline constexpr std::string_view kSequencePrefix = "sequence ";
inline constexpr std::string_view kCommitGroups = "active commit groups";
inline constexpr std::string_view kGroupPrefix = "group ";
inline constexpr std::string_view kErasedIndexPrefix = "erased index ";
inline constexpr std::string_view kIndexRulePrefix = "index rule ";
inline constexpr std::string_view kAssignedKeysPrefix = "assigned keys ";
inline constexpr std::string_view kRepairPrefix = "repair ";
inline constexpr std::string_view kTakeover = "takeover";
inline constexpr std::string_view kDroppedIndexPrefix = "dropped ";
inline constexpr std::string_view kMemberPrefix = "member ";
inline constexpr std::string_view kMemberKeyPrefix = "public key ";
inline constexpr std::string_view kEvidencePrefix = "evidence ";
inline constexpr std::string_view kAdminStatePrefix = "standing ";
inline constexpr std::string_view kLabelsPrefix = "labels ";
inline constexpr std::string_view kVersion = "version";
inline constexpr std::string_view kReplication = "replication";
inline constexpr std::string_view kApprovals = "approvals";
inline constexpr std::string_view kEnrolment = "enrolment";
inline constexpr std::string_view kDigestsPrefix = "digests ";
inline constexpr std::string_view kIndexesDropped = "indexes dropped";
inline constexpr std::string_view kUnloggedLoad = "unlogged load";
inline constexpr std::string_view kSnapshotInstalled = "snapshot installed";
inline constexpr std::string_view kSnapshotHorizon = "snapshot horizon";
inline constexpr std::string_view kCommitSlotPrefix = "commit slot ";
inline constexpr std::string_view kCommitSlotFloor = "commit slot floor";
inline constexpr std::string_view kTableLocksPrefix = "table locks ";
inline constexpr std::string_view kLockTracesPrefix = "lock traces ";
inline constexpr std::string_view kLocksDroppedPrefix = "locks dropped ";

std::string applied(std::uint64_t group);
std::string shard(std::uint64_t id);
std::string group_record(std::uint64_t group, std::string_view record);
std::string incomplete_group(std::uint64_t group);
std::string group_snapshot_horizon(std::uint64_t group);
std::string assigned_keys(std::uint64_t group);
std::string erased_index(std::uint32_t index_id);
std::string index_rule(std::uint32_t index_id);
std::string repair(std::uint64_t group);
std::string digest_plan(std::uint64_t index);
std::string digests(std::uint64_t index, std::uint64_t node);
std::string sequence(std::uint32_t oid, std::uint64_t generation);
std::string member(std::uint64_t node);
std::string member_key(std::uint64_t node);
std::string evidence(std::uint64_t node);
std::string standing(std::uint64_t node);
std::string labels(std::uint64_t node);
std::string dropped_index(Timestamp commit, std::uint32_t index_id);
std::string commit_slot(std::uint64_t node, std::uint32_t slot);
std::string table_locks(std::uint32_t table);
std::string lock_traces(std::uint32_t bucket);

}  // namespace aerolith::state_names
