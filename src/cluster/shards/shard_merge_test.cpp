#include "cluster/shards/shard_merge.h"

#include <doctest/doctest.h>

#include <algorithm>

#include "cluster/shards/group_ownership.h"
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

std::vector<Shard> changed(std::vector<Shard> shards,
                           std::vector<std::pair<Group, std::string>> at) {
    std::vector<ShardStart> starts;
    for (const auto& [group, key] : at) starts.push_back({group, key, {}});
    return place_shards(std::move(shards), starts).value();
}

/// Two tables, each in three shards.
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

TEST_CASE("the system shard takes no others") {
    const std::vector<Shard> initial = ShardMap::initial();
    CHECK(changed(initial, {{Group::kNone, initial[1].start}}) == initial);
}

TEST_CASE("shards of colocated tables are merged alike") {
    std::vector<Shard> shards = colocated();
    const Keys joints = colocated_boundaries(shards, key_in(kOther, "q"));
    CHECK(joints == Keys{key_in(kOther, "q"), key_in(kTable, "q")});
    CHECK(colocated_boundaries(shards, key_in(kOther)) == Keys{key_in(kOther)});
    for (const std::string& key : joints)
        shards = changed(std::move(shards), {{Group::kNone, key}});
    CHECK(inner_boundaries(shards, key_in(kTable)) == Keys{key_in(kTable, "h")});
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
    CHECK(inner_boundaries(shards, key_in(kTable)).size() == 2);
    CHECK(without_index(shards, kOther) == shards);
    shards = without_index(std::move(shards), kTable);
    CHECK(shards == ShardMap::initial());
}

TEST_CASE("what lies between tables with shards of their own stays apart") {
    std::vector<Shard> shards = changed(ShardMap::initial(), {{Group::kSame, key_in(kTable + 3)},
                                                              {Group::kOwn, key_in(kTable)},
                                                              {Group::kOwn, key_in(kTable + 1)},
                                                              {Group::kOwn, key_in(kTable + 2)}});
    CHECK(without_index(shards, kTable + 1) == shards);
    shards = without_index(std::move(shards), kTable);
    CHECK(shards[1].end == key_in(kTable + 1));
}

TEST_CASE("a dropped clone leaves no boundaries between its indexes") {
    const auto map_of = [](const std::vector<std::pair<std::string, std::uint64_t>>& starts) {
        std::vector<Shard> shards = ShardMap::initial();
        shards.back().group = kFirstCommitGroup;
        for (const auto& [key, group] : starts) {
            shards.back().end = key;
            shards.push_back({{shards.back().id.value + 1}, kFirstCommitGroup + group, key, {}});
        }
        return shards;
    };
    const std::vector<Shard> shards = map_of({{key_in(kTable), 1},
                                              {key_in(kTable, "h"), 2},
                                              {key_in(kTable + 4), 1},
                                              {key_in(kTable + 5), 2},
                                              {key_in(kTable + 8), 0}});
    const std::set<std::uint32_t> dropped{kTable, kTable + 2, kTable + 4, kTable + 7};
    CHECK(without_abandoned_shards(shards, dropped, {}) == map_of({}));
    const std::vector<Shard> rest = without_abandoned_shards(shards, dropped, {kTable + 6});
    CHECK(rest[shard_at(rest, key_in(kTable + 6))] == shards[shard_at(shards, key_in(kTable + 6))]);
    CHECK(without_abandoned_shards(rest, dropped, {kTable + 6}) == rest);
}

}  // namespace
}  // namespace aerolith
