#pragma once

#include <deque>
#include <map>
#include <mutex>
#include <set>

#include "cluster/rpc/peer_network.h"
#include "cluster/rpc/state_sender.h"
#include "runtime/clock.h"
#include "txn/protocol/row_messages.h"

namespace aerolith {

/// Keeps the latest status (NodeRowStatus) of each node. Thread-safe.
class NodeRowStatusTable final : public PeerHandler {
  public:
    NodeRowStatusTable(RaftNode self, Clock& clock) : self_(self), clock_(clock) {}

    /// Records a NodeRowStatus message from another node.
    void received(RaftNode from, std::string_view message) override;
    Result<std::string> called(RaftNode, std::string_view, CancelToken&) override {
        return FieldReader::corrupt();
    }
    void link_opened(RaftNode peer) override { sender_.invalidate(peer); }
    void disconnected(RaftNode) override {}

    /// Records this node's status, and sends it to those of `members` that may not have it.
    void publish(const NodeRowStatus& status, const RaftConfiguration& members,
                 PeerNetwork& network);
    void put(RaftNode node, const NodeRowStatus& news);
    /// Returns the last status of the node, which is empty if it has not sent one.
    NodeRowStatus last_of(RaftNode node) const;
    /// Returns the oldest snapshot of all nodes that reported recently: in the last ten seconds, or more in a large
    /// cluster.
    Timestamp oldest_snapshot() const;
    /// Returns the combined load of the other nodes that reported recently.
    NodeLoad peer_load() const;
    /// Makes peer_load() ignore the highest write pressures of so many nodes, which may be faulty.
    void set_tolerated_faults(std::size_t faults) { faults_ = faults; }
    /// Returns whether the node has recently reported an applied index as high as the one in this node's own previous
    /// status report, or in an earlier one if the cluster is so large that reports are sent in turn.
    bool is_caught_up(RaftNode node) const;
    /// Returns whether the node has been silent for five minutes, after which its rows are re-replicated elsewhere.
    bool is_missing(RaftNode node) const;

  private:
    static constexpr std::chrono::seconds kLately{10}, kMissing{300};

    struct Received {
        NodeRowStatus news;
        std::int64_t at = 0;
    };

    /// Returns whether the status is younger than `age`, or than three repetitions. REQUIRES: mutex_ is held.
    bool is_within(const Received& received, std::chrono::nanoseconds age) const;

    const RaftNode self_;
    Clock& clock_;
    StateSender sender_{std::chrono::milliseconds(500), StateSender::kFewChanges};
    std::atomic<std::size_t> faults_{0};
    mutable std::mutex mutex_;
    std::map<RaftNode, Received> heard_;
    // This node's applied index at its earlier reports, for as long as a change takes to reach all nodes; under mutex_
    std::deque<RaftIndex> applied_before_{0};
};

}  // namespace aerolith
