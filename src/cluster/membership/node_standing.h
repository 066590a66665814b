#pragma once

#include <map>

#include "cluster/raft/raft_types.h"
#include "common/result.h"
#include "storage/mvcc/mvcc_store.h"

namespace aerolith {

/// The administrative state of a node. An operator sets it, and it persists until an operator clears it.
struct NodeStanding {
    bool draining = false;  ///< the node leads no group and rejects new clients
    bool quarantined = false;  ///< the other nodes reject its messages
    bool operator==(const NodeStanding&) const = default;
};

/// A change of administrative state. Sent between nodes: never change or reuse a value.
enum class StandingChange : std::uint8_t {
    kDrain = 1,
    kResume = 2,
    kQuarantine = 3,
    kEndQuarantine = 4
};

/// Returns `standing` with `change` applied.
NodeStanding changed(NodeStanding standing, StandingChange change);

/// Administrative states by node. Nodes in the default state are omitted.
using NodeStandings = std::map<RaftNode, NodeStanding>;

/// Encodes the state as bit flags: 1 for draining, 2 for quarantined.
std::uint8_t encode_standing(NodeStanding standing);
NodeStanding decode_standing(std::uint8_t flags);

/// Reads the applied administrative states from the store.
Result<NodeStandings> read_standings(MvccStore& store);

}  // namespace aerolith
