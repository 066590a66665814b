#include "cluster/shards/shard_layout.h"

#include <doctest/doctest.h>

namespace aerolith {
namespace {

using Group = ShardStart::Group;

const std::string kFirst("\x00\x01\x00\x00", 4), kInner("\x00\x01\x00\x00\x80", 5),
    kBehind("\x00\x01\x00\x01", 4), kSecond("\x00\x02\x00\x00", 4),
    kSecondInner("\x00\x02\x00\x00\x80", 5), kBehindSecond("\x00\x02\x00\x01", 4);

std::uint64_t group_at(const std::vector<Shard>& shards, std::string_view key) {
    return shards[shard_at(shards, key)].group;
}

constexpr std::uint64_t kHome = 2;

std::vector<Shard> three_commit_groups() {
    std::vector<Shard> shards = ShardMap::initial();
    shards.back().group = kHome;
    for (std::uint64_t group = kHome; group < kHome + 3; ++group)
        shards.insert(shards.end() - 1, Shard{{group + 1}, group, shards[0].end, shards[0].end});
    return shards;
}

/// One table in two shards, and what lies behind it where it was before.
std::vector<Shard> one_table() {
    const ShardStart starts[] = {
        {Group::kSame, kBehind, {}}, {Group::kOwn, kFirst, {}}, {Group::kOwn, kInner, {}}};
    return place_shards(three_commit_groups(), starts).value();
}

TEST_CASE("what lies behind a table stays in the group it was in") {
    const std::vector<Shard> shards = one_table();
    REQUIRE(shards.size() == 8);
    CHECK(group_at(shards, kFirst) == 3);
    CHECK(group_at(shards, kInner) == 4);
    CHECK(group_at(shards, kBehind) == kHome);
    CHECK(place_shards(shards, {}).value() == shards);
    const ShardStart again{Group::kOwn, kInner, {}};
    CHECK(place_shards(shards, {&again, 1}).value() == shards);
}

TEST_CASE("a split uses only the groups that accept the table, even if another one is emptier") {
    const ShardStart starts[] = {{Group::kSame, kBehindSecond, {}},
                                 {Group::kNew, kSecond, {}},
                                 {Group::kNew, kSecondInner, {}}};
    const auto accepts = [](std::uint64_t group, std::uint32_t index) {
        return index == 0x20000 && group != 4;
    };
    const std::vector<Shard> shards = place_shards(one_table(), starts, false, {}, accepts).value();
    CHECK(group_at(shards, kSecond) == 3);
    CHECK(group_at(shards, kSecondInner) == kHome);
}

TEST_CASE("shards of two tables share groups") {
    const ShardStart starts[] = {{Group::kSame, kBehindSecond, {}},
                                 {Group::kLike, kSecond, kFirst},
                                 {Group::kLike, kSecondInner, kInner}};
    std::vector<Shard> shards = place_shards(one_table(), starts).value();
    CHECK(group_at(shards, kSecond) == 3);
    CHECK(group_at(shards, kSecondInner) == 4);
    CHECK(group_at(shards, kBehindSecond) == kHome);
    CHECK(partitions_keys(shards));

    const ShardStart there{Group::kNew, kSecondInner, {}};
    CHECK(place_shards(shards, {&there, 1}).value() == shards);
}

TEST_CASE("shards of colocated tables are cut alike") {
    const ShardStart starts[] = {{Group::kSame, kBehindSecond, {}},
                                 {Group::kLike, kSecond, kFirst},
                                 {Group::kLike, kSecondInner, kInner}};
    const std::vector<Shard> shards = place_shards(one_table(), starts).value();
    using Keys = std::vector<std::string>;
    CHECK(colocated_split_keys(shards, kFirst + "a") == Keys{kSecond + "a"});
    CHECK(colocated_split_keys(shards, kSecondInner + "b") == Keys{kInner + "b"});
    CHECK(colocated_split_keys(shards, kBehind + "c").empty());
    CHECK(colocated_split_keys(shards, kBehindSecond + "c").empty());
    CHECK(colocated_split_keys(one_table(), kFirst + "a").empty());
}

TEST_CASE("a colocated table's copy of an automatic split is automatic") {
    const std::string split = kInner + "a", copy = kSecondInner + "a";
    const ShardStart by_size{Group::kSame, split, {}};
    const ShardStart starts[] = {{Group::kSame, kBehindSecond, {}},
                                 {Group::kLike, kSecond, kFirst},
                                 {Group::kLike, kSecondInner, kInner},
                                 {Group::kLike, copy, split}};
    const std::vector<Shard> shards =
        place_shards(place_shards(one_table(), {&by_size, 1}, true).value(), starts).value();
    CHECK(shards[shard_at(shards, copy)].is_automatic);
    CHECK_FALSE(shards[shard_at(shards, kSecondInner)].is_automatic);
}

TEST_CASE("what was cut off a shard for its size goes where that goes") {
    const std::string third = kInner + "a", half_key = kInner + "0";
    const ShardStart for_size[] = {{Group::kSame, kInner, {}}, {Group::kSame, third, {}}};
    std::vector<Shard> shards = place_shards(three_commit_groups(), for_size, true).value();
    CHECK(shards.size() == 7);
    CHECK(group_at(shards, third) == kHome);

    const ShardStart asked_for[] = {{Group::kSame, kBehind, {}}, {Group::kNew, kFirst, {}}};
    shards = place_shards(shards, asked_for).value();
    for (const std::string& key : {kFirst, kInner, third}) CHECK(group_at(shards, key) == 3);
    CHECK(group_at(shards, kBehind) == kHome);
    const ShardStart half{Group::kNew, half_key, {}};
    shards = place_shards(shards, {&half, 1}).value();
    CHECK(group_at(shards, kInner) == 3);
    CHECK(group_at(shards, third) == 4);
}

TEST_CASE("a long boundary is replaced by its prefix") {
    const std::string key = "\1" + std::string(3 * kMaxBoundaryBytes, 'x');
    const ShardStart start{ShardStart::Group::kNew, key, {}};
    CHECK(place_shards(one_table(), {&start, 1}, true).value().back().start ==
          key.substr(0, kMaxBoundaryBytes));
}

}  // namespace
}  // namespace aerolith
