#include "cluster/shards/spare_indexes.h"

#include <algorithm>

#include "cluster/shards/shard_layout.h"

namespace aerolith {

std::vector<Shard> with_spare_indexes_placed(std::vector<Shard> shards,
                                             const GroupDirectory& directory) {
    const KeySpan last_usual = keys_of_index(kFirstSpareIndex - 1),
                  last_spare = keys_of_index(kEndOfSpareIndexes - 1);
    const std::uint64_t usual = shards[shard_at(shards, last_usual.start)].group,
                        spare = shards[shard_at(shards, last_spare.start)].group;
    const std::vector<std::uint64_t> pool = directory.live_pool({});
    if (std::ranges::count(pool, usual) == 0 || std::ranges::count(pool, spare) == 0) return shards;
    const auto shared_nodes = [&](std::uint64_t group) {
        const std::set<RaftNode>& members = directory.find(group)->members;
        return std::ranges::count_if(directory.find(usual)->members, [&](RaftNode node) {
            return members.empty() || members.contains(node);
        });
    };
    const std::uint64_t best = std::ranges::min(pool, {}, shared_nodes);
    if (shared_nodes(best) == shared_nodes(spare)) return shards;
    const ShardStart bounds[] = {{ShardStart::Group::kSame, last_usual.end, {}},
                                 {ShardStart::Group::kSame, last_spare.end, {}}};
    Result<std::vector<Shard>> placed = place_shards(shards, bounds, true);
    if (!placed.ok()) return shards;
    (*placed)[shard_at(*placed, last_spare.start)].group = best;
    return std::move(*placed);
}

}  // namespace aerolith
