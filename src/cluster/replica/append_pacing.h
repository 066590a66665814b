#pragma once

#include <cstdint>
#include <map>

#include "cluster/raft/raft_message.h"

namespace aerolith {

/// Suppresses retransmission of large log entries that are still in flight. The Raft core resends entries to a follower
/// that has not responded for a few heartbeats, so a follower that is slow to write large entries would receive them
/// repeatedly and never catch up. Not thread-safe.
class AppendPacing {
  public:
    /// Returns whether `message` should be sent. If it is a large retransmission of entries still in flight, removes
    /// the entries from it. `now` is in monotonic nanoseconds.
    bool pace(RaftMessage& message, std::int64_t now);
    /// Updates the in-flight range from a follower's AppendEntriesResult. Ignores other messages.
    void answered(const RaftMessage& message);

  private:
    struct UnderWay {
        RaftTerm term = 0;
        RaftIndex first = 0;
        RaftIndex last = 0;
        std::int64_t until = 0;  ///< the entries count as lost after this time
    };

    std::map<RaftNode, UnderWay> under_way_;
};

}  // namespace aerolith
