#pragma once

#include <map>
#include <mutex>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "cluster/raft/raft_types.h"

namespace aerolith {

/// Tracks the liveness of other nodes through node-level heartbeats, which are needed because quiesced groups send none
/// of their own. Times are monotonic nanoseconds. Thread-safe.
class NodeLiveness {
  public:
    /// `life` is an incarnation number that differs after each restart. A node is considered down after `silence`.
    NodeLiveness(std::uint64_t life, RaftMillis silence) : life_(life), silence_(nanos(silence)) {}

    /// Returns this node's heartbeat message, which consists of its incarnation number (u64).
    std::string beat() const;
    /// Records a heartbeat from `node`. Returns whether the node has restarted since its previous heartbeat.
    bool beats(RaftNode node, std::string_view beat, std::int64_t now);
    /// Records that a message, or a fragment of one, has arrived from `node`.
    void part(RaftNode node, std::int64_t now);
    /// Returns when a message or message fragment last arrived from the node, or a time in the distant past if none
    /// has.
    std::int64_t part_at(RaftNode node) const;
    /// Returns the nodes that have timed out since the last call. A long gap between calls means that this node was
    /// stalled, and does not count against the others.
    std::vector<RaftNode> newly_timed_out(std::int64_t now);

  private:
    struct Node {
        std::int64_t part_at = INT64_MIN / 2;
        std::int64_t last_contact = INT64_MIN / 2;
        std::optional<std::uint64_t> life;
        bool silent = true;
    };

    const std::uint64_t life_;
    const std::int64_t silence_;
    mutable std::mutex mutex_;
    std::map<RaftNode, Node> nodes_;      // under mutex_
    std::int64_t looked_at_ = INT64_MAX;  // under mutex_
};

}  // namespace aerolith
