#pragma once

#include <functional>
#include <string>
#include <string_view>
#include <vector>

#include "cluster/shard_map.h"

namespace aerolith {

/// Cuts what a transaction writes into parts, each for the group that has the keys. The writes may
/// come in pieces, cut anywhere.
class PartCutter {
  public:
    struct Part {
        std::uint64_t group = 0;
        std::string writes;
    };

    /// `most_bytes`: of a part.
    explicit PartCutter(std::size_t most_bytes) : most_bytes_(most_bytes) {}

    using OnKey = std::function<void(std::string_view key, const Shard& shard)>;
    /// In the order in which each group needs them. `on_key` is told of each key, and of the shard
    /// whose group gets it. `keeps_order`: the parts, one after the other, have the writes in their order.
    Result<std::vector<Part>> cut(std::string_view writes, const std::vector<Shard>& shards,
                                  const OnKey& on_key, bool keeps_order = false);
    /// Whether the last write is whole.
    bool is_at_end() const { return left_ == 0 && begun_.empty(); }

  private:
    std::size_t most_bytes_;
    std::string begun_;        // of a write whose key is not known yet
    std::uint64_t group_ = 0;  // of the last write
    std::size_t left_ = 0;     // of its bytes, still to come
};

}  // namespace aerolith
