#pragma once

#include <functional>
#include <string>
#include <string_view>
#include <vector>

#include "cluster/shards/shard_map.h"

namespace aerolith {

/// Splits a transaction's encoded writes into parts: batches of writes for the Raft group that owns their keys. The
/// input may arrive in chunks that are cut at any byte.
class PartSplitter {
  public:
    struct Part {
        std::uint64_t group = 0;
        std::string writes;
    };

    /// `max_bytes` is the maximum size of a transaction part, that is, of one batch of writes.
    explicit PartSplitter(std::size_t max_bytes) : max_bytes_(max_bytes) {}

    using OnKey = std::function<void(std::string_view key, const Shard& shard)>;
    /// Splits the next chunk of encoded writes by Raft group, and returns the resulting parts in the order in which
    /// each group needs them. Calls `on_key` with each key and its shard. If `keeps_order` is true, the concatenation
    /// of all parts preserves the order of the writes.
    Result<std::vector<Part>> cut(std::string_view writes, const std::vector<Shard>& shards,
                                  const OnKey& on_key, bool keeps_order = false);
    /// Returns whether the input so far ends at the boundary of a write.
    bool is_at_end() const { return left_ == 0 && begun_.empty(); }

  private:
    std::size_t max_bytes_;
    std::string begun_;        // start of a write whose key is still incomplete
    std::uint64_t group_ = 0;  // the group of the last write
    std::size_t left_ = 0;     // bytes of the last write still to come
};

}  // namespace aerolith
