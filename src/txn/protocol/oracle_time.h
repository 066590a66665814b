#pragma once

#include <algorithm>

#include "cluster/raft/raft_types.h"
#include "storage/encoding/fields.h"
#include "txn/commit/timestamp.h"

namespace aerolith {

/// A timestamp from the oracle. A node may read at it once the node has applied the system group's commit `system`.
struct OracleTime {
    Timestamp timestamp;
    Timestamp system;

    void raise(const OracleTime& other) {
        timestamp = std::max(timestamp, other.timestamp);
        system = std::max(system, other.system);
    }
    void fields(auto& archive) { archive(timestamp, system); }
};

/// States that a node's locks in the system group are intact. For a gateway they were so at log index `index`. For the
/// leader they have been so since `index`.
struct LockEpoch {
    RaftNode node = 0;
    RaftTerm term = 0;
    std::uint64_t incarnation = 0;
    RaftIndex index = 0;

    /// Returns whether the locks are still intact, according to the leader's epoch.
    bool is_within(const LockEpoch& leaders) const {
        return node == leaders.node && term == leaders.term && incarnation == leaders.incarnation &&
               index >= leaders.index;
    }
    void fields(auto& archive) { archive(node, term, incarnation, index); }
};

}  // namespace aerolith
