#pragma once

#include <chrono>
#include <functional>
#include <map>
#include <mutex>
#include <string>

#include "cluster/raft/raft_types.h"

namespace aerolith {

/// Keeps other nodes informed of some state with one-way messages, which can be lost. An
/// unchanged state is repeated at a period that grows with the cluster, so that the traffic of an idle node does not.
/// Thread-safe.
class StateSender {
  public:
    using Send = std::function<void(RaftNode to, const std::string& state)>;

    /// The `max_changes` for a state that changes all the time under load, and that may arrive late in a large cluster.
    static constexpr std::size_t kFewChanges = 8;

    /// An idle node sends one message per `interval` on average. Each update() sends a change to at most `max_changes`
    /// nodes, in turn.
    explicit StateSender(std::chrono::milliseconds interval, std::size_t max_changes = SIZE_MAX)
        : interval_(interval), max_changes_(max_changes) {}

    /// Returns the time between the repetitions for one of `recipients` nodes. It is at least a second.
    std::chrono::nanoseconds period(std::size_t recipients) const;
    /// Passes to `send` those of `states` that are new to their recipients or due again. `now` is in monotonic
    /// nanoseconds. Call it frequently.
    void update(const std::map<RaftNode, std::string>& states, std::int64_t now, const Send& send);
    /// Makes the next update() send to `node`, which may have missed a message or restarted.
    void invalidate(RaftNode node);

  private:
    struct Sent {
        std::string state;
        std::int64_t at = 0;
    };

    const std::chrono::milliseconds interval_;
    const std::size_t max_changes_;
    std::mutex mutex_;
    std::map<RaftNode, Sent> sent_;
};

}  // namespace aerolith
