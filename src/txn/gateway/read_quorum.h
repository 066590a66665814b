#pragma once

#include <list>
#include <map>
#include <mutex>
#include <set>

#include "cluster/raft/raft_types.h"
#include "cluster/rpc/peer_network.h"

namespace aerolith {

class RaftReplica;

/// Brings this node up to date in byzantine mode without trusting the leader (a quorum-based read index).
///
/// The node asks the members how far its log is certified, and waits until it has applied as far as each member of
/// some quorum reports. A quorum has confirmed every acknowledged commit, and any two quorums share an honest member. A
/// Byzantine member that reports too high an index is left out of the quorum. Concurrent callers share rounds, but
/// never one that was sent before they called. A round goes only to the last quorum, unless a caller has waited for that
/// in vain. Thread-safe.
///   message = kind(u8) round(u64) index(u64; 0 in a probe)
class ReadQuorum final : public PeerHandler {
  public:
    enum class Kind : std::uint8_t { kProbe = 1, kReport = 2 };

    /// `life` must be random, so that replies meant for an earlier run of the process are ignored.
    /// REQUIRES: the replica has not been started.
    ReadQuorum(RaftReplica& replica, PeerNetwork& network, std::uint64_t life);

    /// Waits until this node has applied every entry that any honest node had applied before the call. Returns 57P03
    /// after the deadline or stop().
    Status catch_up(Deadline deadline, CancelToken& cancel);
    void stop();

    void received(RaftNode from, std::string_view message) override;
    Result<std::string> called(RaftNode from, std::string_view request, CancelToken&) override;
    void disconnected(RaftNode) override {}

  private:
    struct Waiter {
        std::uint64_t first_round = 0;
        std::map<RaftNode, RaftIndex> reported;  // the lowest log index reported by each node
        bool is_confirmed = false;
        Event done;
    };

    void report(Waiter& waiter, RaftNode member, RaftIndex index);
    /// Wakes the catch_up() calls that a quorum has confirmed, and sends the next round of probes if it is due.
    void advance(std::unique_lock<std::mutex> lock);
    void send(RaftNode to, Kind kind, std::uint64_t round, RaftIndex index);

    RaftReplica& replica_;
    PeerNetwork& network_;
    std::mutex mutex_;
    std::list<Waiter*> waiters_;
    std::uint64_t round_;           // the last round of probes sent
    std::set<RaftNode> answered_;   // nodes that have answered round_
    std::set<RaftNode> preferred_;  // the quorum that the next round asks; empty for all voters
    bool is_in_flight_ = false;     // no quorum has answered round_ yet
    bool wants_round_ = false;
    bool stopped_ = false;
};

}  // namespace aerolith
