#include "cluster/shards/group_balance.h"

#include <algorithm>

#include "cluster/shards/group_ownership.h"
#include "cluster/shards/shard_layout.h"

namespace aerolith {

std::vector<Shard> balance_groups(std::uint32_t count, std::vector<Shard> shards,
                                  std::span<const std::uint64_t> bytes, std::uint64_t min_gap) {
    std::vector<std::uint64_t> totals(count);
    for (std::size_t i = 0; i < shards.size(); ++i)
        if (shards[i].group != kSystemGroup)
            totals[shards[i].group - kFirstCommitGroup] += bytes[i];
    const auto [emptiest, fullest] = std::ranges::minmax_element(totals);
    const auto group_at = [&](auto total) {
        return kFirstCommitGroup + static_cast<std::uint64_t>(total - totals.begin());
    };
    const std::uint64_t gap = *fullest - *emptiest;
    if (gap < min_gap) return shards;

    std::vector<std::size_t> best;
    std::uint64_t best_bytes = 0;
    for (const Shard& shard : shards) {
        if (!shard.is_automatic || shard.group != group_at(fullest)) continue;
        std::vector<std::size_t> together;
        std::uint64_t size = 0;
        for (std::size_t i = 0; i < shards.size(); ++i) {
            if (shards[i].id != shard.id &&
                !(is_within_index(shard) && is_colocated(shard, shards[i])))
                continue;
            together.push_back(i);
            size += bytes[i];
        }
        if (size <= best_bytes || 2 * size > gap) continue;
        best = std::move(together);
        best_bytes = size;
    }
    for (const std::size_t i : best) shards[i].group = group_at(emptiest);
    return shards;
}

}  // namespace aerolith
