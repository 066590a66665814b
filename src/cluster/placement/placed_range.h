#pragma once

#include <string>
#include <string_view>
#include <vector>

#include "cluster/membership/node_labels.h"
#include "storage/encoding/key_value.h"

namespace aerolith {

/// A node that holds a replica of a key range.
struct RowHolder {
    RaftNode node = 0;
    /// The node is still receiving the rows
    bool fills = false;
    bool leaves = false;  ///< this replica is to be removed once enough other nodes have the rows
    /// Returns the state as shown to operators.
    std::string_view state_name() const {
        return fills ? "backfilling" : leaves ? "leaving" : "complete";
    }
};

/// A key range whose rows are stored only on the listed nodes.
struct PlacedRange {
    KeySpan span;
    std::uint32_t replicas = 0;  ///< replication factor; 0: all eligible nodes
    std::vector<RowHolder> holders;
    NodeLabels labels{};  ///< labels that a node must have to store the range
};

/// Non-overlapping ranges in key order.
using PlacedRanges = std::vector<PlacedRange>;

}  // namespace aerolith
