#pragma once

#include <functional>
#include <map>
#include <optional>

#include "cluster/shards/shard_map.h"

namespace aerolith {

/// Finds candidates for merging: automatically split shards that, together with their predecessor, have been small for
/// five minutes. Not thread-safe.
class MergeCandidateFinder {
  public:
    static constexpr std::int64_t kTimeoutNanos = 300'000'000'000;

    /// Returns the boundary key between two shards that can be merged, or nullopt. `small(key)` must return whether
    /// merging the two shards that meet at `key` would give a small shard. `now` is in monotonic nanoseconds.
    std::optional<std::string> find(const std::vector<Shard>& shards,
                                    const std::function<bool(const std::string& key)>& small,
                                    std::int64_t now);

  private:
    std::map<std::string, std::int64_t> since_;  // by boundary key, when first seen small
};

}  // namespace aerolith
