#include "txn/placement/merge_candidate_finder.h"

#include <doctest/doctest.h>

namespace aerolith {
namespace {

constexpr std::int64_t kTimeout = MergeCandidateFinder::kTimeoutNanos;

TEST_CASE("shards that began by themselves go when they have been small for long") {
    const std::vector<Shard> shards{
        {{1}, 1, "", "b"}, {{2}, 2, "b", "c"}, {{3}, 3, "c", "d", true}, {{4}, 4, "d", "", true}};
    MergeCandidateFinder neighbours;
    std::string large = "d";
    auto find = [&](std::int64_t now) {
        return neighbours.find(
            shards, [&](const std::string& key) { return key != large; }, now);
    };
    CHECK_FALSE(find(0));
    CHECK_FALSE(find(kTimeout - 1));
    CHECK(find(kTimeout) == "c");
    large = "c";
    CHECK_FALSE(find(kTimeout + 1));
    large.clear();
    CHECK_FALSE(find(2 * kTimeout));
    CHECK(find(2 * kTimeout + 1) == "d");
    CHECK(find(3 * kTimeout) == "c");
}

}  // namespace
}  // namespace aerolith
