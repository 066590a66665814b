#pragma once

#include <map>

#include "cluster/raft/raft_types.h"
#include "common/result.h"
#include "storage/mvcc/mvcc_store.h"

namespace aerolith {

/// The administrative state of a node. An operator sets it, and it persists until an operator clears it.
struct NodeAdminState {
    bool draining = false;     ///< the node leads no group and rejects new clients
    bool quarantined = false;  ///< the other nodes reject its messages
    /// The node drains and its groups move off it; then the leader removes it. See decommissioner.h.
    bool decommissioning = false;
    bool operator==(const NodeAdminState&) const = default;
};

/// A change of administrative state. Sent between nodes: never change or reuse a value.
enum class AdminStateChange : std::uint8_t {
    kDrain = 1,
    kResume = 2,  ///< ends draining and decommissioning
    kQuarantine = 3,
    kEndQuarantine = 4,
    kDecommission = 5
};

/// Returns the administrative state that results from applying `change` to `standing`.
NodeAdminState changed(NodeAdminState standing, AdminStateChange change);

/// Administrative states by node. Nodes in the default state are omitted.
using NodeAdminStates = std::map<RaftNode, NodeAdminState>;

/// Encodes the state as bit flags: 1 for draining, 2 for quarantined, 4 for decommissioning.
std::uint8_t encode_admin_state(NodeAdminState standing);
NodeAdminState decode_admin_state(std::uint8_t flags);

/// Reads the applied administrative states from the store.
Result<NodeAdminStates> read_admin_states(MvccStore& store);

}  // namespace aerolith
