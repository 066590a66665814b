#include "planner/rules/join_pairs.h"

#include <doctest/doctest.h>

#include <random>
#include <set>

namespace aerolith {
namespace {

using JoinSides = std::set<std::pair<JoinSet, JoinSet>>;

JoinSides by_trying_all(std::size_t relations, std::span<const JoinSet> edges) {
    JoinSides pairs;
    std::vector<bool> is_connected(JoinSet{1} << relations);
    for (JoinSet set = 1; set < is_connected.size(); ++set) {
        is_connected[set] = std::has_single_bit(set);
        for (JoinSet right = (set - 1) & set; right; right = (right - 1) & set) {
            const JoinSet left = set & ~right;
            if (!is_connected[left] || !is_connected[right] || !are_joined(edges, left, right) ||
                std::countr_zero(right) < std::countr_zero(left))
                continue;
            is_connected[set] = true;
            pairs.emplace(left, right);
        }
    }
    return pairs;
}

}  // namespace

TEST_CASE("DPhyp finds each join without a product once, after all joins of its sides") {
    for (unsigned seed = 0; seed < 1000; ++seed) {
        CAPTURE(seed);
        std::mt19937 random(seed);
        const std::size_t relations = 1 + random() % 8;
        std::vector<JoinSet> edges(random() % (3 * relations));
        for (JoinSet& edge : edges) {
            for (std::size_t ends = random() % 3 ? 2 : 3 + random() % 2; ends > 0; --ends)
                edge |= JoinSet{1} << random() % relations;
        }
        JoinSides found;
        std::set<JoinSet> sides;
        bool is_in_order = true;
        each_join_pair(relations, edges, [&](JoinSet left, JoinSet right) {
            is_in_order &= found.emplace(left, right).second && !sides.contains(left | right);
            sides.insert({left, right});
        });
        REQUIRE(is_in_order);
        REQUIRE(found == by_trying_all(relations, edges));
    }
}

}  // namespace aerolith
