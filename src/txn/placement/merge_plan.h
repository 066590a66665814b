#pragma once

#include <functional>

#include "cluster/shards/shard_map.h"

namespace aerolith {

/// A plan to reduce the number of shards of a table.
struct MergePlan {
    std::size_t before = 1;  ///< the current number of shards
    /// Start keys of the shards that are merged into their predecessors.
    std::vector<std::string> ended;
};

/// Plans to merge the lightest adjacent shards of a table, as measured by `weigh`, until `count` remain. The
/// corresponding shards of colocated tables are merged too. `prefix` is the key prefix of the table's rows.
MergePlan plan_merge(const std::vector<Shard>& shards, std::string_view prefix, std::size_t count,
                     const std::function<std::uint64_t(const KeySpan&)>& weigh);

}  // namespace aerolith
