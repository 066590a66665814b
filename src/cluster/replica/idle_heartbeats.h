#pragma once

#include <map>
#include <optional>

#include "cluster/raft/raft_core.h"

namespace aerolith {

/// Thins out a leader's heartbeats to the members that have applied the whole log. A voter gets every second one, which
/// keeps the lease valid. The standbys of the system group get fewer still, so that the leader's idle traffic does not
/// grow with the cluster. The core still needs a response to each heartbeat, or it stops streaming entries. It gets a
/// copy of the last one, as from a network that duplicates messages. Times are monotonic nanoseconds. Not thread-safe.
class IdleHeartbeats {
  public:
    explicit IdleHeartbeats(RaftMillis heartbeat) : heartbeat_(nanos(heartbeat)) {}

    /// Returns the longest time between two heartbeats to a standby of a group with these members.
    std::int64_t standby_interval(const RaftConfiguration& members) const;

    /// Removes the heartbeats that are not due from `messages`, and returns the responses to pass to the core instead.
    /// `applied` is the leader's applied index.
    std::vector<RaftMessage> withhold(std::vector<RaftMessage>& messages, const RaftStatus& status,
                                      RaftIndex applied, std::int64_t now);
    /// Records a member's message. `echo` is RaftFrame::echo, and `certified` the index up to which it may apply.
    void note_received(const RaftMessage& message, std::int64_t echo, RaftIndex certified);
    /// Resumes the normal heartbeats to a node that may have restarted, until it responds.
    void invalidate(RaftNode node) { rounds_.erase(node); }

  private:
    /// The heartbeats that tell one member that the log is committed up to its end at `index`.
    struct Round {
        RaftTerm term = 0;
        RaftIndex index = 0;
        std::int64_t began_at = 0;
        std::optional<RaftMessage> response{};
    };

    const std::int64_t heartbeat_;
    std::map<RaftNode, Round> rounds_;
};

}  // namespace aerolith
