#pragma once

#include <functional>

#include "cluster/groups/replica_groups.h"
#include "cluster/replica/backoff.h"

namespace aerolith {

/// Balances Raft leaderships across the nodes. A node that leads more groups than another periodically transfers one,
/// but never the system group. A node that must not lead transfers all of them, including the system group.
class LeaderBalancer {
  public:
    using Test = std::function<bool(RaftNode)>;

    /// `connected` returns whether a node is reachable, and `may_lead` whether it is eligible as a leader.
    LeaderBalancer(ReplicaGroups& groups, MvccStore& store, Test connected, Test may_lead,
                   Clock& clock)
        : groups_(groups),
          store_(store),
          connected_(std::move(connected)),
          may_lead_(std::move(may_lead)),
          clock_(clock) {}

    /// Call frequently. Starts at most one balancing transfer every two seconds.
    void run();

  private:
    static constexpr std::int64_t kEveryNanos = 2'000'000'000;
    /// Retry interval of a node that is transferring all its leaderships.
    static constexpr std::int64_t kAgainNanos = 500'000'000;
    /// In byzantine mode, a node that keeps losing a group's leadership gets it back ever more rarely; see Backoff.
    static constexpr std::int64_t kReturnNanos = 4'000'000'000, kQuietNanos = 60'000'000'000;
    using Counts = std::map<RaftNode, std::size_t>;

    void even_out(std::int64_t now);
    void transfer_all_leaderships();
    /// Returns the eligible voter that leads the fewest groups, or 0 if there is none.
    RaftNode heir(const RaftReplica& replica, Counts& led) const;

    ReplicaGroups& groups_;
    MvccStore& store_;
    const Test connected_;
    const Test may_lead_;
    Clock& clock_;
    std::map<std::pair<std::uint64_t, RaftNode>, Backoff> transfers_;  // by group and successor
    std::int64_t next_ = 0;
    std::int64_t gave_away_at_ = INT64_MIN / 2;
};

}  // namespace aerolith
