#pragma once

#include <deque>
#include <map>
#include <set>

#include "cluster/raft/raft_types.h"
#include "cluster/replica/backoff.h"

namespace aerolith {

/// Limits how often the unproven complaints of one node depose one leader. While the node cannot complain about that
/// leader again, the leader is *barred* from elections. Times are monotonic nanoseconds. Not thread-safe.
class ComplaintBudget {
  public:
    explicit ComplaintBudget(RaftMillis election_timeout) : timeout_(nanos(election_timeout)) {}

    /// Returns whether a complaint would be within the budget. `leader` is 0 in a term without a leader.
    bool allows(RaftNode complainer, RaftNode leader, std::int64_t now) const;
    /// Records a complaint that has taken effect. Only the last `max_barred` leaders that one node has deposed are
    /// barred, so that a faulty node cannot bar all the others.
    void spend(RaftNode complainer, RaftNode leader, std::size_t max_barred, std::int64_t now);
    std::set<RaftNode> barred(std::int64_t now) const;

  private:
    /// The arguments of Backoff::spend(), in election timeouts.
    static constexpr std::int64_t kFirstPeriod = 10, kQuietPeriod = 1500;

    const std::int64_t timeout_;
    std::map<std::pair<RaftNode, RaftNode>, Backoff> periods_;  // by complainer and leader
    std::map<RaftNode, std::deque<RaftNode>> deposed_by_;       // the latest leader comes last
};

}  // namespace aerolith
