#include "cluster/shards/shard_merge.h"

#include <doctest/doctest.h>

#include <algorithm>

#include "cluster/shards/shard_layout.h"
#include "common/bytes.h"

namespace aerolith {
namespace {

using Group = ShardStart::Group;
using Keys = std::vector<std::string>;

constexpr std::uint32_t kTable = 0x10000, kOther = 0x20000;

std::string key_in(std::uint32_t index, std::string_view rest = {}) {
    std::string key;
    append_big(key, index);
    return key.append(rest);
}

std::uint64_t group_of_key(const std::vector<Shard>& shards, std::string_view key) {
    return shards[shard_at(shards, key)].group;
}

std::vector<Shard> changed(std::vector<Shard> shards,
                           std::vector<std::pair<Group, std::string>> at) {
    std::vector<ShardStart> starts;
    for (const auto& [group, key] : at) starts.push_back({group, key, {}});
    return place_shards(std::move(shards), starts).value();
}

/// Two tables, each in three shards, in the same groups.
std::vector<Shard> colocated() {
    std::vector<Shard> shards = changed(ShardMap::initial(), {{Group::kSame, key_in(kTable + 1)},
                                                              {Group::kOwn, key_in(kTable)},
                                                              {Group::kOwn, key_in(kTable, "h")},
                                                              {Group::kOwn, key_in(kTable, "q")}});
    shards = changed(std::move(shards), {{Group::kSame, key_in(kOther + 1)}});
    for (std::string_view rest : {"", "h", "q"}) {
        const std::string key = key_in(kOther, rest), like = key_in(kTable, rest);
        const ShardStart start{Group::kLike, key, like};
        shards = place_shards(std::move(shards), {&start, 1}).value();
    }
    return shards;
}

TEST_CASE("a group that has lost its last shard waits for the next") {
    const std::string a = key_in(kTable), b = key_in(kTable, "b"), c = key_in(kTable, "c");
    const std::vector<Shard> split =
        changed(ShardMap::initial(), {{Group::kNew, a}, {Group::kNew, b}});
    std::vector<Shard> merged = changed(split, {{Group::kNone, b}});
    REQUIRE(merged.size() == split.size());
    CHECK(has_no_keys(merged[1]));
    CHECK(merged[1].group == 3);
    CHECK(group_of_key(merged, b) == 2);
    CHECK(group_of_key(merged, merged[1].start) == kSystemGroup);
    CHECK(ShardMap::decode(ShardMap::encode(merged)).value() == merged);
    CHECK(changed(merged, {{Group::kNone, b}}) == merged);

    merged = changed(std::move(merged), {{Group::kNew, c}});
    CHECK(group_of_key(merged, c) == 3);
    CHECK(std::ranges::none_of(merged, has_no_keys));
    CHECK(merged.back().id.value > split.back().id.value);
    merged = changed(std::move(merged), {{Group::kNew, b}});
    CHECK(group_of_key(merged, b) == 4);
}

TEST_CASE("the system shard takes no others") {
    const std::vector<Shard> initial = ShardMap::initial();
    CHECK(changed(initial, {{Group::kNone, initial[1].start}}) == initial);
    const ShardMap map(changed(changed(initial, {{Group::kNew, key_in(kTable)}}),
                               {{Group::kNone, key_in(kTable)}}));
    CHECK(map.has_one_group());
}

TEST_CASE("shards of colocated tables are merged alike") {
    std::vector<Shard> shards = colocated();
    const Keys joints = colocated_boundaries(shards, key_in(kOther, "q"));
    CHECK(joints == Keys{key_in(kOther, "q"), key_in(kTable, "q")});
    CHECK(colocated_boundaries(shards, key_in(kOther)) == Keys{key_in(kOther)});
    for (const std::string& key : joints)
        shards = changed(std::move(shards), {{Group::kNone, key}});
    CHECK(inner_boundaries(shards, key_in(kTable)) == Keys{key_in(kTable, "h")});
    CHECK(group_of_key(shards, key_in(kTable, "z")) == group_at(shards, key_in(kOther, "z")));
    CHECK(std::ranges::count_if(shards, has_no_keys) == 1);
}

TEST_CASE("what weighs least goes together first") {
    using Positions = std::vector<std::size_t>;
    CHECK(choose_merges({5, 5, 5, 5}, 2) == Positions{1, 3});
    CHECK(choose_merges({9, 1, 1, 9}, 3) == Positions{2});
    CHECK(choose_merges({9, 1, 1, 9}, 1) == Positions{2, 1, 3});
    CHECK(choose_merges({9, 1}, 2).empty());
    CHECK(choose_merges({}, 0).empty());
}

TEST_CASE("nothing is left of tables that are gone") {
    std::vector<Shard> shards = without_index(colocated(), kOther);
    CHECK(inner_boundaries(shards, key_in(kOther)).empty());
    CHECK(group_of_key(shards, key_in(kOther)) == kSystemGroup);
    CHECK(inner_boundaries(shards, key_in(kTable)).size() == 2);
    CHECK(without_index(shards, kOther) == shards);
    shards = without_index(std::move(shards), kTable);
    std::erase_if(shards, has_no_keys);
    CHECK(shards == ShardMap::initial());
}

TEST_CASE("what lies between tables with shards of their own stays apart") {
    std::vector<Shard> shards = changed(ShardMap::initial(), {{Group::kSame, key_in(kTable + 3)},
                                                              {Group::kOwn, key_in(kTable)},
                                                              {Group::kOwn, key_in(kTable + 1)},
                                                              {Group::kOwn, key_in(kTable + 2)}});
    shards = without_index(std::move(shards), kTable + 1);
    CHECK(group_of_key(shards, key_in(kTable)) != kSystemGroup);
    CHECK(group_of_key(shards, key_in(kTable + 1)) == kSystemGroup);
    CHECK(group_of_key(shards, key_in(kTable + 2)) != kSystemGroup);
}

}  // namespace
}  // namespace aerolith
