#include "cluster/shards/spare_indexes.h"

#include <doctest/doctest.h>

namespace aerolith {
namespace {

std::uint64_t group_of_index(const std::vector<Shard>& shards, std::uint32_t index) {
    return shards[shard_at(shards, keys_of_index(index).start)].group;
}

TEST_CASE("the spare indexes are in a group on other nodes than the unused OIDs") {
    std::vector<Shard> shards = ShardMap::initial();
    shards.back().group = 2;
    GroupDirectory directory{0, {{.members = {1, 2, 3}}, {.members = {1, 2, 3}}}};
    CHECK(with_spare_indexes_placed(shards, directory) == shards);

    directory.groups.push_back({.members = {3, 4, 5}});
    directory.groups.push_back({.members = {4, 5, 6}});
    const std::vector<Shard> placed = with_spare_indexes_placed(shards, directory);
    CHECK(group_of_index(placed, 20'000) == 2);
    CHECK(group_of_index(placed, *spare_index(20'000)) == 5);
    CHECK(group_of_index(placed, kEndOfSpareIndexes) == 2);
    CHECK(with_spare_indexes_placed(placed, directory) == placed);

    directory.groups[0].is_down = true;
    CHECK(with_spare_indexes_placed(shards, directory) == shards);
}

TEST_CASE("every spare index is reserved") {
    CHECK(is_spare_index(*spare_index(kFirstUserIndexId)));
    CHECK(is_spare_index(*spare_index((1u << 29) - 1)));
    CHECK(!spare_index(1u << 29));
    CHECK(!is_spare_index(kFirstSpareIndex - 1));
    CHECK(!is_spare_index(kFirstSpareIndex + 2));
}

}  // namespace
}  // namespace aerolith
