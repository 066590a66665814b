#pragma once

#include <chrono>
#include <functional>
#include <map>
#include <memory>
#include <mutex>
#include <set>
#include <vector>

#include "cluster/rpc/peer_network.h"
#include "txn/system_leader/leader_term.h"

namespace aerolith {

/// The leader's timeouts for other nodes.
struct LeaderServiceTimeouts {
    /// How long a new leader waits for the connected nodes to register their locks.
    std::chrono::milliseconds registration{1000};
    /// How long the leader keeps the locks of a disconnected node.
    std::chrono::milliseconds disconnection{1000};
    /// How long the leader keeps the locks of a node that is connected but sends nothing, if other nodes wait for them.
    /// 0 means until the connection closes.
    std::chrono::milliseconds silence{0};
};

/// Serves the transaction requests of all nodes, including this one, while this node is the leader. Thread-safe.
class LeaderService final : public PeerHandler {
  public:
    /// `on_recall` is called when the leader asks this node to return its leases. It must not block.
    LeaderService(LeaderComponents parts, PeerNetwork& network,
                  std::function<std::vector<RaftNode>()> members, LeaderServiceTimeouts times,
                  std::function<void(const RecallMessage&)> on_recall)
        : parts_(std::move(parts)),
          network_(network),
          members_(std::move(members)),
          times_(times),
          on_recall_(std::move(on_recall)) {}

    /// Handles a leadership change: ends the current LeaderTerm, and begins a new one if this node is the new leader.
    void changed(const Leadership& leadership);
    /// Runs periodic work: lets a new leader start serving requests once all nodes have registered their locks or the
    /// wait has timed out, and releases the locks of disconnected nodes.
    void maintain();
    /// Runs LeaderTerm::maintain_shards(). Call it on its own thread, so that it does not delay maintain().
    void maintain_shards();
    /// Ends the current term and serves no further requests.
    void stop();

    void received(RaftNode from, std::string_view message) override;
    Result<std::string> called(RaftNode from, std::string_view request,
                               CancelToken& cancel) override;
    void heard(RaftNode from) override;
    void disconnected(RaftNode peer) override;

  private:
    std::shared_ptr<LeaderTerm> current();
    void replace(std::shared_ptr<LeaderTerm> next);
    bool all_registered(LeaderTerm& term);
    void drop_absent_nodes(const std::shared_ptr<LeaderTerm>& term);
    void drop_silent_blockers(const std::shared_ptr<LeaderTerm>& term);
    bool is_present(RaftNode node);

    LeaderComponents parts_;
    PeerNetwork& network_;
    const std::function<std::vector<RaftNode>()> members_;
    const LeaderServiceTimeouts times_;
    const std::function<void(const RecallMessage&)> on_recall_;
    std::mutex change_mutex_;  ///< held while a term begins
    RaftTerm newest_ = 0;
    bool stopped_ = false;
    std::mutex mutex_;
    std::shared_ptr<LeaderTerm> term_;
    std::int64_t began_ = 0;
    std::set<RaftNode> silent_;  ///< nodes silent since their connection closed
    std::map<RaftNode, std::chrono::nanoseconds> silent_for_;
    std::int64_t silence_checked_at_ = 0;            ///< used only by maintain()
    std::map<RaftNode, std::int64_t> absent_since_;  ///< used only by maintain()
};

}  // namespace aerolith
