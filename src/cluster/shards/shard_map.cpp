#include "cluster/shards/shard_map.h"

#include <algorithm>

#include "common/bytes.h"

namespace aerolith {

bool partitions_keys(const std::vector<Shard>& shards) {
    std::string_view expected;
    for (const Shard& shard : shards) {
        if (shard.start != expected || shard.end.empty() != (&shard == &shards.back()))
            return false;
        expected = shard.end;
    }
    return !shards.empty();
}

std::size_t end_of_run(const std::vector<Shard>& shards, std::size_t first) {
    std::size_t end = first + 1;
    while (end < shards.size() && shards[end].group == shards[first].group) ++end;
    return end;
}

std::vector<Shard> ShardMap::initial() {
    std::string boundary;
    append_big(boundary, kFirstUserIndexId);
    return {{kSystemShard, kSystemGroup, "", boundary}, {{2}, kSystemGroup, boundary, ""}};
}

ShardMap::ShardMap(std::vector<Shard> shards) {
    replace(std::move(shards));
}

std::shared_ptr<const std::vector<Shard>> ShardMap::shards() const {
    std::lock_guard lock(mutex_);
    return shards_;
}

void ShardMap::replace(std::vector<Shard> shards) {
    ASSERT(partitions_keys(shards));
    auto next = std::make_shared<const std::vector<Shard>>(std::move(shards));
    std::lock_guard lock(mutex_);
    shards_ = std::move(next);
}

std::size_t shard_at(const std::vector<Shard>& shards, std::string_view key) {
    const auto after = std::upper_bound(
        shards.begin(), shards.end(), key,
        [](std::string_view wanted, const Shard& shard) { return wanted < shard.start; });
    return static_cast<std::size_t>(after - shards.begin()) - 1;
}

Shard ShardMap::shard_of(std::string_view key) const {
    auto all = shards();
    return (*all)[shard_at(*all, key)];
}

}  // namespace aerolith
