#include "cluster/shards/group_balance.h"

#include <doctest/doctest.h>

#include "cluster/shards/shard_layout.h"
#include "cluster/shards/shard_merge.h"

namespace aerolith {
namespace {

constexpr std::size_t kShardLimit = 4096;

/// Tables 1, 2 and 3, and index 4 of table 1. Groups 2 and 3 have the default policy, and group 4 has `eu`.
struct BalancedTables : GroupPlacement {
    const ReplicaPolicy eu{0, "region=eu"};
    std::map<std::string, RangeLoad> load;  // by the start of a slice

    BalancedTables() {
        directory.groups = {GroupSpec(), GroupSpec(), GroupSpec{eu}};
        shards = ShardMap::initial();
        shards.back().group = kFirstCommitGroup;
        shards.insert(shards.begin() + 1, Shard{{3}, kFirstCommitGroup, key(0), key(0)});
        for (std::uint32_t table = 1; table <= 3; ++table) rule(table) = {{}, table, true};
        rule(4) = {{}, 1, false};
        assign();
    }
    static std::string key(std::uint32_t index, const char* row = "") {
        return keys_of_index(kFirstUserIndexId + index).start + row;
    }
    IndexRule& rule(std::uint32_t index) { return rules[kFirstUserIndexId + index]; }
    void assign() { shards = assign_shards(*this, directory).value(); }
    void change(ShardStart::Group how, const std::string& at, bool is_automatic = true) {
        const ShardStart start{how, at, {}};
        shards = place_shards(shards, {&start, 1}, is_automatic).value();
        assign();
    }
    /// Returns one digit for each index from 1 to 5: the group of the given row.
    std::string groups(const char* row = "") const {
        CHECK(partitions_keys(shards));
        std::string digits;
        for (std::uint32_t index = 1; index <= 5; ++index)
            digits += std::to_string(shards[shard_at(shards, key(index, row))].group);
        return digits;
    }
    auto decide(auto method, const auto&... arguments) {
        const ShardAssignment assignment(*this);
        std::vector<RangeLoad> loads;
        for (const auto& slice : assignment.slices()) loads.push_back(load[slice.keys.start]);
        return (GroupBalance(shards, assignment, loads, {100, 100, kShardLimit}).*
                method)(arguments...);
    }
    void rebalance() {
        for (int moves = 0;; ++moves) {
            auto next = decide(&GroupBalance::balanced_by_writes);
            if (!next) next = decide(&GroupBalance::balanced_by_size);
            if (!next) return;
            REQUIRE(moves < 10);
            shards = *next;
            assign();
        }
    }
};

TEST_CASE_FIXTURE(BalancedTables, "commit groups: a table moves for its size, with its index") {
    load = {{key(1), {60}}, {key(2), {60}}, {key(3), {50}}, {key(4), {20}}};
    rebalance();
    CHECK(groups() == "32232");
    directory.groups[1].state = GroupSpec::State::kDraining;
    assign();
    CHECK(groups() == "22222");
}

TEST_CASE_FIXTURE(BalancedTables, "commit groups: many small tables spread in one step") {
    directory.groups[2] = GroupSpec();
    for (std::uint32_t table = 1; table <= 200; ++table) {
        rule(table) = {{}, table, true};
        load[key(table)].bytes = 1 + table % 3;
    }
    shards = decide(&GroupBalance::balanced_by_size).value();
    std::map<std::uint64_t, std::uint64_t> bytes;
    for (const auto& [start, each] : load)
        bytes[shards[shard_at(shards, start)].group] += each.bytes;
    REQUIRE(bytes.size() == 3);
    for (const auto& each : bytes) CHECK(each.second == doctest::Approx(401.0 / 3).epsilon(0.05));
    CHECK_FALSE(decide(&GroupBalance::balanced_by_size));
    CHECK_FALSE(decide(&GroupBalance::slice_to_split));
}

TEST_CASE_FIXTURE(BalancedTables, "commit groups: small tables do not use up the shards") {
    for (std::uint32_t table = 1; table <= 3 * kShardLimit; ++table) {
        rule(table) = {{}, table, true};
        load[key(table)].bytes = 1 + table % 2;
    }
    CHECK(decide(&GroupBalance::balanced_by_size).value().size() <= kShardLimit / 2);
}

TEST_CASE_FIXTURE(BalancedTables, "commit groups: a table that is too large to move is split") {
    load = {{key(1), {90}}, {key(2), {1}}, {key(3), {1}}};
    rebalance();
    CHECK(groups() == "22222");
    const std::size_t slice = decide(&GroupBalance::slice_to_split).value();
    CHECK(ShardAssignment(*this).slices()[slice].keys.start == key(1));
    change(ShardStart::Group::kSame, key(1, "m"));
    load[key(1)].bytes = load[key(1, "m")].bytes = 45;
    rebalance();
    CHECK(groups()[0] != groups("m")[0]);
    CHECK_FALSE(decide(&GroupBalance::slice_to_split));
    load[key(1)].bytes = load[key(1, "m")].bytes = 4;
    CHECK(decide(&GroupBalance::mergeable_boundaries, key(1, "m")).empty());
}

TEST_CASE_FIXTURE(BalancedTables, "commit groups: no split yields halves that cannot move") {
    load = {{key(1), {12}}, {key(2), {8}}};
    rebalance();
    CHECK(groups()[0] != groups()[1]);
    CHECK_FALSE(decide(&GroupBalance::slice_to_split));
}

TEST_CASE_FIXTURE(BalancedTables, "commit groups: a move for size does not undo one for writes") {
    load = {{key(1), {900, 0}}, {key(2), {10, 80}}, {key(3), {10, 70}}};
    rebalance();
    CHECK(groups() == "22322");
}

TEST_CASE_FIXTURE(BalancedTables, "commit groups: no change of shards violates a placement") {
    rule(1).policy = rule(4).policy = eu;
    assign();
    CHECK(groups() == "42242");
    change(ShardStart::Group::kNew, key(1, "m"));
    change(ShardStart::Group::kNone, key(2));
    change(ShardStart::Group::kNone, key(4));
    load = {{key(1), {900, 900}}, {key(1, "m"), {900, 900}}};
    rebalance();
    // The merge has displaced tables 2 and 3, which go to the emptiest group of their policy.
    CHECK(groups() == "43342");
    CHECK(groups("z") == "43342");
}

TEST_CASE_FIXTURE(BalancedTables, "commit groups: dropping a table does not move its neighbour") {
    rule(2).policy = rule(3).policy = eu;
    assign();
    dropped = {kFirstUserIndexId + 2};
    shards = without_index(shards, *dropped.begin());
    CHECK(groups() == "22422");
    CHECK(assign_shards(*this, directory).value() == shards);
}

TEST_CASE_FIXTURE(BalancedTables, "commit groups: colocated shards spread and merge together") {
    rule(2).family = 1;
    change(ShardStart::Group::kSame, key(1, "m"));
    change(ShardStart::Group::kSame, key(2, "m"));
    shards = assign_shards(*this, {1, {GroupSpec()}}).value();
    CHECK(groups() == "22222");
    CHECK(groups("m") == "33222");

    const auto mergeable = [&](const std::string& at) {
        return decide(&GroupBalance::mergeable_boundaries, at);
    };
    CHECK(mergeable(key(1, "m")) == std::vector{key(1, "m"), key(2, "m")});
    CHECK(mergeable(key(3)).empty());
    for (const RangeLoad& large : {RangeLoad{25, 0}, RangeLoad{0, 26}}) {
        load[key(2)] = large;
        CHECK(mergeable(key(1, "m")).empty());
    }
    load.clear();
    for (const std::string& at : mergeable(key(2, "m"))) shards = merged_in_groups(shards, at);
    CHECK(groups("m") == "22222");
    CHECK(mergeable(key(3)) == std::vector{key(3)});
    change(ShardStart::Group::kSame, key(3, "m"), false);
    CHECK(mergeable(key(3, "m")).empty());
}

TEST_CASE_FIXTURE(BalancedTables, "commit groups: a colocated index is divided like its table") {
    rule(4).colocated_with = kFirstUserIndexId + 1;
    change(ShardStart::Group::kNew, key(1, "mm"));
    change(ShardStart::Group::kSame, key(1, "ssrow"));
    for (const char* slot : {"aa", "mm", "ssa", "zz"}) CHECK(groups(slot)[3] == groups(slot)[0]);
    CHECK(groups("aa")[3] != groups("mm")[3]);

    const auto mergeable = [&](const std::string& at) {
        return decide(&GroupBalance::mergeable_boundaries, at);
    };
    const std::string cut = key(4, "ss") + '\0';
    CHECK(shards[shard_at(shards, cut)].start == cut);
    CHECK(mergeable(cut).empty());
    REQUIRE(mergeable(key(1, "ssrow")) == std::vector{key(1, "ssrow")});
    shards = merged_in_groups(shards, key(1, "ssrow"));
    assign();
    CHECK(mergeable(cut) == std::vector{cut});
}

}  // namespace
}  // namespace aerolith
