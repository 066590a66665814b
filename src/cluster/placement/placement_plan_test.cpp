#include "cluster/placement/placement_plan.h"
#include "cluster/placement/placement.h"

#include <doctest/doctest.h>

#include <random>

namespace aerolith {
namespace {

const Timestamp kNow{1000};

PlacementMembers members(std::set<RaftNode> nodes, LabelsOfNodes labels = {}) {
    return {nodes, nodes, kNow, std::move(labels)};
}

/// Two zones of one region, and two nodes of another.
const LabelsOfNodes kTwoRegions{{1, {{"region", "eu"}, {"zone", "a"}}},
                                {2, {{"region", "eu"}, {"zone", "a"}}},
                                {3, {{"region", "eu"}, {"zone", "b"}}},
                                {4, {{"region", "us"}, {"zone", "a"}}},
                                {5, {{"region", "us"}, {"zone", "a"}}}};

/// As if the log had the changes at that place.
PlacedRanges apply(PlacedRanges ranges, const PlacementPlan& plan, RaftIndex index) {
    for (const PlacedRange& range : plan.changes())
        put_range(ranges, applied_at(range, kNow, index));
    return ranges;
}

std::set<RaftNode> nodes_of(const PlacedRange& range) {
    std::set<RaftNode> nodes;
    for (const RowHolder& holder : range.holders) nodes.insert(holder.node);
    return nodes;
}

/// Until nothing changes any more; whoever is to be filled is at once.
PlacedRanges settled(PlacedRanges ranges, const PlacementMembers& members,
                     const std::vector<Shard>& shards = {}) {
    RaftIndex index = 100;
    for (int rounds = 0; rounds < 500; ++rounds) {
        PlacementPlan plan(ranges, members, shards);
        for (const PlacedRange& range : ranges) {
            bool has_source = false;
            for (const RowHolder& holder : range.holders) has_source |= !holder.fills;
            REQUIRE(has_source);
            for (const RowHolder& holder : range.holders)
                if (holder.fills) plan.filled(holder.node, range.span, holder.applies);
        }
        plan.settle();
        if (plan.changes().empty()) return ranges;
        ranges = apply(std::move(ranges), plan, ++index);
    }
    FAIL("it does not come to rest");
    return ranges;
}

TEST_CASE("rows are placed on as many nodes as asked for, and evenly") {
    PlacementPlan plan({}, members({1, 2, 3}));
    REQUIRE(plan.place({"a", "b"}, 1));
    REQUIRE(plan.place({"c", "d"}, 1));
    REQUIRE(plan.place({"e", "f"}, 1));
    REQUIRE(plan.place({"g", "h"}, 0));  // all have them: nothing to say
    const PlacedRanges ranges = apply({}, plan, 1);
    REQUIRE(ranges.size() == 3);
    std::set<RaftNode> all;
    for (const PlacedRange& range : ranges) {
        CHECK(range.holders.size() == 1);
        CHECK(range.holders[0].applies == 1);
        all.merge(nodes_of(range));
    }
    CHECK(all.size() == 3);
    CHECK(settled(ranges, members({1, 2, 3})) == ranges);
}

TEST_CASE("large ranges lie apart, whatever else there is") {
    PlacementMembers three = members({1, 2, 3});
    PlacementPlan plan({}, three);
    const std::string starts = "abcdefghijkl";
    for (const char start : starts)
        REQUIRE(plan.place({std::string(1, start), std::string(1, start) + "~"}, 1));
    PlacedRanges ranges = apply({}, plan, 1);
    const std::set<RaftNode> first = nodes_of(ranges[0]);
    for (const PlacedRange& range : ranges)  // the first node's have grown
        if (nodes_of(range) == first) three.bytes[range.span.start] = 512u << 20;
    REQUIRE(three.bytes.size() == 4);
    ranges = settled(ranges, three);
    std::map<RaftNode, std::size_t> large;
    for (const PlacedRange& range : ranges)
        large[range.holders[0].node] += three.bytes.contains(range.span.start);
    CHECK(large.size() == 3);
    for (const auto& [node, count] : large) CHECK(count <= 2);
}

TEST_CASE("rows are somewhere also while nobody is known to be able to take any") {
    PlacementPlan plan({}, {{1, 2}, {}, kNow});
    REQUIRE(plan.place({"a", "b"}, 1));
    REQUIRE(plan.changes().size() == 1);
    CHECK(plan.changes()[0].holders.size() == 1);
}

TEST_CASE("more and fewer replicas come about step by step") {
    const PlacementMembers three = members({1, 2, 3});
    PlacementPlan one({}, three);
    REQUIRE(one.place({"a", "c"}, 1));
    PlacedRanges ranges = apply({}, one, 1);
    PlacementPlan two(ranges, three);
    REQUIRE(two.place({"a", "b"}, 2));
    ranges = settled(apply(std::move(ranges), two, 2), three);
    REQUIRE(ranges.size() == 2);
    CHECK(ranges[0].holders.size() == 2);
    CHECK(ranges[1].holders.size() == 1);
    PlacementPlan all(ranges, three);
    REQUIRE(all.place({"a", "c"}, 0));
    ranges = settled(apply(std::move(ranges), all, 3), three);
    for (const PlacedRange& range : ranges) CHECK(range.holders.size() == 3);
}

TEST_CASE("who leaves stays until snapshots are new enough") {
    PlacementMembers three = members({1, 2, 3});
    PlacedRanges ranges{{{"a", "b"}, 1, {{1, false, false, {}, 1}}}};
    PlacementPlan plan(ranges, three);
    CHECK(plan.move({"a", "b"}, 1, 2) == 1);
    ranges = apply(std::move(ranges), plan, 2);
    three.oldest_snapshot = {500};
    ranges = settled(std::move(ranges), three);
    CHECK(nodes_of(ranges[0]) == std::set<RaftNode>{1, 2});
    three.oldest_snapshot = kNow;
    ranges = settled(std::move(ranges), three);
    CHECK(nodes_of(ranges[0]) == std::set<RaftNode>{2});
}

TEST_CASE("who can answer for old snapshots stays before who cannot") {
    PlacementMembers three = members({1, 2, 3});
    three.oldest_snapshot = {500};
    const PlacedRanges ranges{
        {{"a", "b"}, 1, {{1, false, false, {}, 1}, {2, false, false, kNow, 2}}},
        {{"b", "c"}, 1, {{1, false, false, {}, 1}}}};
    PlacementPlan plan(ranges, three);
    plan.settle();
    REQUIRE(plan.changes().size() == 1);
    CHECK(nodes_of(plan.changes()[0]) == std::set<RaftNode>{1});
}

TEST_CASE("a node that drains gives its rows away, and one that lost them gets them again") {
    PlacementMembers draining{{1, 2, 3}, {2, 3}, kNow};
    PlacedRanges ranges{{{"a", "b"}, 2, {{1, false, false, {}, 1}, {2, false, false, {}, 1}}}};
    CHECK(nodes_of(settled(ranges, draining)[0]) == std::set<RaftNode>{2, 3});
    PlacementPlan plan(ranges, members({1, 2, 3}));
    plan.lost(2, {"a", "b"}, 5);
    const std::vector<PlacedRange> changes = plan.changes();
    REQUIRE(changes.size() == 1);
    CHECK(changes[0].find(2)->fills);
    CHECK_FALSE(changes[0].find(1)->fills);
}

TEST_CASE("a node is written off unless it alone has some rows") {
    PlacedRanges ranges = {
        {{"a", "b"}, 2, {{1, false, false, kNow, 1}, {2, false, false, kNow, 1}}}};
    PlacementPlan first(ranges, members({1, 2}));
    REQUIRE(first.write_off(1));
    ranges = apply(std::move(ranges), first, 5);
    CHECK(ranges[0].find(1)->fills);
    CHECK(ranges[0].find(1)->applies == 5);
    PlacementPlan second(ranges, members({1, 2}));
    CHECK_FALSE(second.write_off(2));
    // What the node had been given before does not count.
    PlacementPlan late(ranges, members({1, 2}));
    late.filled(1, {"a", "b"}, 1);
    CHECK(late.changes().empty());
}

TEST_CASE("parts of a range that is cut spread over the nodes") {
    PlacedRanges ranges{{{"a", "e"}, 1, {{1, false, false, {}, 1}}}};
    PlacementPlan plan(ranges, members({1, 2, 3}));
    for (const char* key : {"b", "c", "d", "e", "z"}) plan.cut(key);
    CHECK(plan.changes().size() == 4);
    ranges = settled(apply(std::move(ranges), plan, 2), members({1, 2, 3}));
    std::map<RaftNode, int> load;
    for (const PlacedRange& range : ranges) {
        REQUIRE(range.holders.size() == 1);
        ++load[range.holders[0].node];
    }
    CHECK(load.size() == 3);
}

TEST_CASE("new nodes receive replicas at the same time, but only one large replica each") {
    PlacementMembers nine = members({1, 2, 3, 4, 5, 6, 7, 8, 9});
    PlacementPlan first({}, members({1, 2, 3}));
    for (char start = 'a'; start <= 'z'; ++start) REQUIRE(first.place({{start}, {start, '~'}}, 3));
    const PlacedRanges ranges = apply({}, first, 1);
    const auto moves = [&] {
        PlacementPlan plan(ranges, nine);
        plan.settle();
        for (const PlacedRange& range : plan.changes()) CHECK(range.holders.size() == 4);
        return plan.changes().size();
    };
    CHECK(moves() == ranges.size());
    for (const PlacedRange& range : ranges) nine.bytes[range.span.start] = 512u << 20;
    CHECK(moves() == 6);
}

TEST_CASE("copies lie in different regions, then in different zones") {
    const PlacementMembers five = members({1, 2, 3, 4, 5}, kTwoRegions);
    PlacementPlan plan({}, five);
    for (const char* key : {"a", "c", "e", "g", "i"}) REQUIRE(plan.place({key, key + 1}, 1));
    for (const char* key : {"k", "m"}) REQUIRE(plan.place({key, std::string(key) + "z"}, 3));
    std::map<RaftNode, std::size_t> load;
    for (const PlacedRange& range : settled(apply({}, plan, 1), five)) {
        for (const RowHolder& holder : range.holders) ++load[holder.node];
        if (range.holders.size() < 3) continue;
        const std::set<RaftNode> nodes = nodes_of(range);
        CHECK(nodes.contains(3));
        CHECK(nodes.contains(1) != nodes.contains(2));
        CHECK(nodes.contains(4) != nodes.contains(5));
    }
    for (const auto& [node, ranges] : load) CHECK(ranges <= 3);
}

TEST_CASE("rows move when it turns out that nodes are in one region") {
    const PlacedRanges ranges{
        {{"a", "b"}, 2, {{1, false, false, {}, 1}, {2, false, false, {}, 1}}}};
    CHECK(settled(ranges, members({1, 2, 3, 4, 5})) == ranges);
    const std::set<RaftNode> nodes =
        nodes_of(settled(ranges, members({1, 2, 3, 4, 5}, kTwoRegions))[0]);
    CHECK(nodes.size() == 2);
    CHECK((nodes.contains(4) || nodes.contains(5)));
}

TEST_CASE("only nodes with the labels have the rows") {
    const PlacementMembers five = members({1, 2, 3, 4, 5}, kTwoRegions);
    const NodeLabels in_us{{"region", "us"}};
    CHECK_FALSE(PlacementPlan({}, five).place({"a", "b"}, 0, {{"region", "asia"}}));
    PlacementPlan plan({}, five);
    REQUIRE(plan.place({"a", "b"}, 0, {{"region", "eu"}}));
    REQUIRE(plan.place({"c", "d"}, 1, in_us));
    PlacedRanges ranges = settled(apply({}, plan, 1), five);
    REQUIRE(ranges.size() == 2);
    CHECK(nodes_of(ranges[0]) == std::set<RaftNode>{1, 2, 3});
    PlacementPlan changed(ranges, five);
    REQUIRE(changed.place({"a", "b"}, 2, in_us));
    ranges = settled(apply(std::move(ranges), changed, 2), five);
    CHECK(nodes_of(ranges[0]) == std::set<RaftNode>{4, 5});
}

TEST_CASE("rows that no node may have any more stay where they are") {
    PlacementMembers five = members({1, 2, 3, 4, 5}, kTwoRegions);
    PlacementPlan plan({}, five);
    REQUIRE(plan.place({"a", "b"}, 0, {{"region", "us"}}));
    PlacedRanges ranges = settled(apply({}, plan, 1), five);
    five.take = {1, 2, 3, 5};
    ranges = settled(std::move(ranges), five);
    CHECK(nodes_of(ranges[0]) == std::set<RaftNode>{5});
    five.take = {1, 2, 3};
    CHECK(settled(ranges, five) == ranges);
    five.labels.erase(5);
    CHECK(settled(ranges, five) == ranges);
    CHECK(PlacementPlan(ranges, five).move({"a", "b"}, 5, 1) == 0);
    five.labels[2]["region"] = "us";
    CHECK(nodes_of(settled(std::move(ranges), five)[0]) == std::set<RaftNode>{2});
}

/// Tables with equally many shards. The first two are colocated.
struct ShardedTables {
    static constexpr int kTables = 3;

    explicit ShardedTables(int shard_count) : count(shard_count) {
        shards.push_back({kSystemShard, kSystemGroup, "", key(0, 0)});
        for (int table = 0; table < kTables; ++table)
            for (int at = 0; at < count; ++at)
                shards.push_back({{shards.size() + 1},
                                  static_cast<std::uint64_t>(2 + at + table / 2 * count),
                                  key(table, at),
                                  at + 1 < count ? key(table, at + 1) : key(table + 1, 0)});
        shards.push_back({{shards.size() + 1}, kSystemGroup, key(kTables, 0), ""});
    }
    static std::string key(int table, int shard) {
        std::string start{'t', 'a', 'b', static_cast<char>('0' + table)};
        if (shard > 0) start += static_cast<char>('a' + shard);
        return start;
    }
    void place(int table, std::uint32_t replicas, const PlacementMembers& nodes) {
        PlacementPlan plan(ranges, nodes, shards);
        REQUIRE(plan.place({key(table, 0), key(table + 1, 0)}, replicas));
        ranges = apply(std::move(ranges), plan, 1);
    }
    std::set<RaftNode> holders(int table, int shard) const {
        return nodes_of(*range_of(ranges, key(table, shard)));
    }
    void check_colocated() const {
        for (int at = 0; at < count; ++at)
            CHECK(std::ranges::includes(holders(0, at), holders(1, at)));
    }
    void check_spread(const PlacementMembers& nodes) const {
        for (int table = 0; table < kTables; ++table) {
            std::multiset<RaftNode> all;
            for (int at = 0; at < count; ++at) all.merge(holders(table, at));
            std::set<std::size_t> loads;
            for (const RaftNode node : nodes.take) loads.insert(all.count(node));
            CHECK(*loads.rbegin() - *loads.begin() <= 1);
        }
    }

    int count;
    std::vector<Shard> shards;
    PlacedRanges ranges;
};

TEST_CASE("shards are spread and colocated from the start, and as nodes join and leave") {
    for (const int count : {1, 4, 9}) {
        PlacementMembers nodes = members({1, 2, 3, 4, 5, 6});
        ShardedTables tables(count);
        for (const int table : {0, 2, 1}) tables.place(table, 3, nodes);
        tables.check_colocated();
        tables.check_spread(nodes);
        nodes = members({1, 2, 3, 4, 5, 6, 7, 8, 9});
        for (const std::set<RaftNode>& take : {nodes.all, {2, 4, 6, 7, 9}, {1, 2, 3}}) {
            nodes.take = take;
            tables.ranges = settled(tables.ranges, nodes, tables.shards);
            tables.check_colocated();
            tables.check_spread(nodes);
        }
    }
}

TEST_CASE("a replica that is moved by hand takes the colocated ones along") {
    ShardedTables tables(2);
    for (const int table : {0, 1, 2}) tables.place(table, 1, members({1}));
    PlacementPlan plan(tables.ranges, members({1, 2}), tables.shards);
    CHECK(plan.move(tables.ranges[0].span, 1, 2) == 2);
    tables.ranges = apply(tables.ranges, plan, 2);
    CHECK(tables.holders(1, 0).contains(2));
}

TEST_CASE("scattered replicas of any size and number end up colocated and in different regions") {
    for (unsigned seed = 0; seed < 30; ++seed) {
        CAPTURE(seed);
        std::mt19937 random(seed);
        PlacementMembers nodes = members({1, 2, 3, 4, 5}, kTwoRegions);
        ShardedTables tables(4);
        for (const int table : {0, 1, 2}) tables.place(table, table == 1 ? 1 + seed % 3 : 3, nodes);
        std::vector<RaftNode> order{1, 2, 3, 4, 5};
        for (PlacedRange& range : tables.ranges) {
            std::ranges::shuffle(order, random);
            for (std::size_t i = 0; i < range.holders.size(); ++i) range.holders[i].node = order[i];
            nodes.bytes[range.span.start] = random() % (512u << 20);
        }
        tables.ranges = settled(tables.ranges, nodes, tables.shards);
        tables.check_colocated();
        for (int at = 0; at < tables.count; ++at) CHECK(*tables.holders(0, at).rbegin() >= 4);
    }
}

TEST_CASE("a stored range is read as it was written, and damage is seen") {
    PlacedRange range{{"a", "b"}, 2, {{7, true, false, {5}, 9}, {8, false, true, {}, 1}}};
    const std::string bytes = encode_range(range);
    CHECK(decode_range(bytes).value() == range);
    for (std::size_t size = 0; size < bytes.size(); ++size)
        CHECK_FALSE(decode_range(std::string_view(bytes).substr(0, size)).ok());
    range.labels = {{"region", "eu"}, {"zone", "a"}};
    CHECK(decode_range(encode_range(range)).value() == range);
}

}  // namespace
}  // namespace aerolith
