#pragma once

#include <map>
#include <optional>
#include <set>

#include "cluster/raft/raft_types.h"
#include "security/ed25519.h"

// The members' public keys in the replicated state of the system group; see SetMember. All replicas read the same keys
// at a log index, so a signature check that uses them is deterministic.
namespace aerolith {

class MvccStore;

using MemberKeys = std::map<RaftNode, PublicKey>;

/// Returns all recorded keys, including those of removed nodes.
Result<MemberKeys> read_member_keys(MvccStore& store);
/// Returns the node's recorded key, even if the node was removed; `nullopt` if it has never been a member.
Result<std::optional<PublicKey>> read_member_key(MvccStore& store, RaftNode node);
/// Returns the nodes that have joined and were not removed.
Result<std::set<RaftNode>> read_member_ids(MvccStore& store);
/// Returns whether `node` is the id of a removed node.
Result<bool> is_removed_member(MvccStore& store, RaftNode node);
/// Returns whether the node is removed or quarantined. Its new signatures then do not count, even if another node relays
/// them, because its key may be stolen, or its operator may also run its successor.
Result<bool> has_revoked_key(MvccStore& store, RaftNode node);

}  // namespace aerolith
