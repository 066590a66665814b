#include "cluster/shards/ownership_repair.h"

#include <doctest/doctest.h>

#include <random>

#include "cluster/shards/group_directory.h"
#include "cluster/shards/shard_map.h"

namespace aerolith {
namespace {

/// Four groups that hand over indexes by the rules of GroupLeader, one log entry at a time.
class HandoverHistory {
  public:
    static constexpr std::uint64_t kGroups = 4;
    static constexpr std::uint32_t kIndexes = 6;

    explicit HandoverHistory(std::uint64_t seed) : random_(seed) {
        for (std::uint64_t i = 0; i < kGroups; ++i) groups[kFirstCommitGroup + i];
        groups[kFirstCommitGroup].owned.add(data_keys());
    }

    std::uint64_t any_group() { return kFirstCommitGroup + random_() % kGroups; }

    void run(int steps) {
        while (steps-- > 0) {
            const std::uint64_t group = any_group(), recipient = any_group();
            GroupOwnership& state = groups[group];
            const KeySpan keys =
                keys_of_index(kFirstUserIndexId + static_cast<std::uint32_t>(random_() % kIndexes));
            if (state.outgoing) {
                deliver(group);
            } else if (recipient != group && state.owned.covers(keys)) {
                state.owned.remove(keys);
                state.outgoing = span_set_of(keys);
                state.recipient = recipient;
                state.clock.raise(group, state.clock.of(group) + 1);
            }
        }
    }

    /// Logs the adoption of the group's outgoing keys, or else their deletion.
    void deliver(std::uint64_t group) {
        GroupOwnership &state = groups[group], &recipient = groups[state.recipient];
        if (recipient.clock.of(group) >= state.clock.of(group)) return state.outgoing.reset();
        recipient.owned.add_all(*state.outgoing);
        for (const auto& [each, unused] : groups) recipient.clock.raise(each, state.clock.of(each));
        if (state.clock.of(state.recipient) == recipient.clock.of(state.recipient))
            recipient.outgoing.reset();
    }

    void check_one_owner_for_each_key() {
        for (auto& [group, state] : groups)
            while (state.outgoing) deliver(group);
        SpanSet unowned;
        unowned.add(data_keys());
        for (const auto& [group, state] : groups) {
            for (const KeySpan& span : state.owned) REQUIRE(unowned.covers(span));
            unowned.remove(state.owned);
        }
        REQUIRE(unowned.empty());
    }

    std::map<std::uint64_t, GroupOwnership> groups;

  private:
    std::mt19937_64 random_;
};

TEST_CASE(
    "ownership repair: every key gets one owner, whichever handovers the groups have missed") {
    int corrections = 0;
    for (std::uint64_t seed = 1; seed <= 500; ++seed) {
        CAPTURE(seed);
        HandoverHistory history(seed);
        std::map<std::uint64_t, GroupOwnership> survivors;
        std::set<std::uint64_t> repaired;
        for (std::uint64_t i = 0; i <= seed % 3; ++i) {
            history.run(20);
            const std::uint64_t group = *repaired.insert(history.any_group()).first;
            survivors[group] = history.groups[group];
        }
        history.run(static_cast<int>(seed % 40));
        REQUIRE_FALSE(next_ownership_correction(history.groups, {}));
        for (const auto& [group, state] : survivors) history.groups[group] = state;
        for (int steps = 0; const auto step = next_ownership_correction(history.groups, repaired);
             ++corrections) {
            REQUIRE(++steps < 100);
            REQUIRE(repaired.contains(step->group));
            history.groups[step->group] = step->next;
        }
        history.run(30);
        history.check_one_owner_for_each_key();
    }
    CHECK(corrections > 500);
}

}  // namespace
}  // namespace aerolith
