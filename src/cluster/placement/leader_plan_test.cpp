#include "cluster/placement/leader_plan.h"

#include <doctest/doctest.h>

#include "cluster/shards/group_ownership.h"
#include "runtime/random.h"

namespace aerolith {
namespace {

// In a ring of groups, a node's neighbours can all have their share while a distant node has none.
TEST_CASE("leaderships: with a group for each node, each node ends up leading one") {
    for (std::uint64_t seed = 1; seed <= 200; ++seed) {
        CAPTURE(seed);
        SeededRandom random(seed);
        const RaftNode nodes = 6 + random.below(20), system_leader = 1 + random.below(nodes);
        std::vector<LedGroup> groups;
        const auto lead = [](LedGroup& group, RaftNode node) {
            if (group.leader != 0) group.successors.insert(group.leader);
            REQUIRE(group.successors.erase(group.leader = node) == 1);
        };
        for (RaftNode i = 0; i < nodes; ++i) {
            groups.push_back({i, 0, {1 + i, 1 + (i + 1) % nodes, 1 + (i + 2) % nodes}});
            lead(groups.back(), 1 + (i + random.below(3)) % nodes);
        }
        int transfers = 0;
        for (bool has_changed = true; std::exchange(has_changed, false);) {
            for (RaftNode node = 1; node <= nodes; ++node) {
                const auto step = next_leadership_transfer(node, system_leader, groups);
                if (!step) continue;
                REQUIRE(++transfers < 500);
                REQUIRE(groups[step->group].leader == node);
                lead(groups[step->group], step->to);
                has_changed = true;
            }
        }
        std::set<RaftNode> leaders;
        for (const LedGroup& group : groups) leaders.insert(group.leader);
        CHECK(leaders.size() == nodes);
    }
}

TEST_CASE("leaderships: the system group's leader gives up a group only to a node without one") {
    CHECK(next_leadership_transfer(1, 1, {{{2, 1, {2, 3}}, {3, 2, {1, 3}}}}) ==
          LeadershipTransfer{2, 3});
    CHECK_FALSE(next_leadership_transfer(1, 1, {{{2, 1, {2, 3}}, {3, 2, {1}}, {4, 3, {1}}}}));
}

TEST_CASE("leaderships: a sole commit group follows the system group's leader") {
    CHECK(next_leadership_transfer(2, 1, {{{2, 2, {1, 3}}}}) == LeadershipTransfer{2, 1});
    CHECK_FALSE(next_leadership_transfer(1, 1, {{{2, 1, {2, 3}}}}));
    CHECK_FALSE(next_leadership_transfer(2, 1, {{{2, 2, {3}}}}));
}

}  // namespace
}  // namespace aerolith
