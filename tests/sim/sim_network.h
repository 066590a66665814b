#pragma once

#include <set>

#include "cluster/raft/raft_types.h"
#include "sim/sim_scheduler.h"

namespace aerolith::sim {

struct NetworkFaults {
    std::uint64_t delay_millis = 5;  ///< the maximum delay
    std::uint64_t loss_percent = 0;
    std::uint64_t duplicate_percent = 0;
    bool reorder = false;
    /// The maximum of the occasional longer delays of calls (SimPeers). The longer they are, the rarer. 0 for none.
    std::uint32_t spike_millis = 0;
    bool is_delay_fixed = false;  ///< every message takes the maximum delay

    /// Returns the delay of a message, which is at most `max_millis`.
    std::int64_t delay_nanos(Random& random, std::uint64_t max_millis) const {
        const std::uint64_t max = max_millis * 1000;
        return static_cast<std::int64_t>(is_delay_fixed ? max : 1 + random.below(max)) * 1000;
    }
};

/// A simulated network that delays, drops and duplicates messages.
class SimNetwork {
  public:
    using Deliver = std::function<void(RaftNode from, RaftNode to, const std::string& message)>;

    SimNetwork(SimScheduler& scheduler, Random& random, Deliver deliver)
        : scheduler_(scheduler), random_(random), deliver_(std::move(deliver)) {}

    void send(RaftNode from, RaftNode to, std::string message);

    NetworkFaults faults;
    /// If set, is called for each message that is sent.
    std::function<void(RaftNode from, RaftNode to)> on_send;
    /// Drops the messages from `from` to `to`. The opposite direction is not affected.
    void cut(RaftNode from, RaftNode to) { cut_.insert({from, to}); }
    bool is_cut(RaftNode from, RaftNode to) const {
        return cut_.contains({from, to}) || cut_.contains({to, from});
    }
    void isolate(RaftNode node, RaftNode nodes);
    /// Partitions the nodes into two sides that cannot reach each other.
    void split(RaftNode nodes);
    void heal() { cut_.clear(); }

  private:
    void carry(RaftNode from, RaftNode to, std::string message);

    SimScheduler& scheduler_;
    Random& random_;
    Deliver deliver_;
    std::set<std::pair<RaftNode, RaftNode>> cut_;
    std::map<std::pair<RaftNode, RaftNode>, std::int64_t> last_arrival_;
};

}  // namespace aerolith::sim
