#pragma once

#include <functional>

#include "cluster/raft/raft_types.h"

namespace aerolith {

/// The leader of a Raft group, as known to this node.
struct Leadership {
    RaftTerm term = 0;
    RaftNode leader = 0;  ///< 0 if unknown, as during an election
    bool operator==(const Leadership&) const = default;
};

/// Read-only view of the leadership of one Raft group. Thread-safe.
class LeadershipSource {
  public:
    virtual ~LeadershipSource() = default;
    virtual RaftNode self() const = 0;
    /// Returns the current term and leader. A leader is reported only after it has applied all entries committed before
    /// its term.
    virtual Leadership leadership() const = 0;
    /// Returns whether this node holds the leader lease in `term`. If so, no other leader can have been elected yet,
    /// and this node's applied state is the latest.
    virtual bool holds_lease(RaftTerm term) const = 0;
    /// Returns whether a quorum has acknowledged this node as leader of `term` after `instant` (monotonic nanoseconds).
    /// If so, no other leader existed at that instant, regardless of clock drift.
    virtual bool is_followed_since(RaftTerm term, std::int64_t instant) const = 0;
    /// Registers a listener that runs on the group's thread after each leadership change and must return quickly. Call
    /// once, before the group starts.
    virtual void on_change(std::function<void(Leadership)> listener) = 0;
};

}  // namespace aerolith
