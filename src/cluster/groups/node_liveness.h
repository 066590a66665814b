#pragma once

#include <map>
#include <mutex>

#include "cluster/raft/raft_types.h"

namespace aerolith {

/// Tracks when each other node was last in contact. Times are monotonic nanoseconds. Thread-safe.
class NodeLiveness {
  public:
    /// `timeout` is the silence after which the callers consider a node down.
    explicit NodeLiveness(RaftMillis timeout) : timeout_(nanos(timeout)) {}

    /// Records that a message, or a fragment of one, has arrived from `node`.
    void record_contact(RaftNode node, std::int64_t now);
    /// Returns the time of the last contact, or a time in the distant past if there was none.
    std::int64_t last_contact(RaftNode node) const;
    /// Records that this node is running. A gap of more than a quarter of the timeout between calls means that it was
    /// stalled, and does not count as silence of the others.
    void tick(std::int64_t now);

  private:
    const std::int64_t timeout_;
    mutable std::mutex mutex_;
    std::map<RaftNode, std::int64_t> contacts_;  // under mutex_
    std::int64_t ticked_at_ = INT64_MAX;         // under mutex_
};

}  // namespace aerolith
