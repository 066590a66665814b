#include "cluster/placement/system_voters.h"

#include <doctest/doctest.h>

namespace aerolith {
namespace {

/// A system group that node 1 leads.
struct VoterScenario {
    RaftConfiguration present;
    VoterCandidates nodes;

    VoterScenario(RaftNode voters, RaftNode standbys) {
        for (RaftNode id = 1; id <= voters + standbys; ++id) {
            present.push_back({id, id <= voters ? RaftRole::kVoter : RaftRole::kStandby});
            nodes[id];
        }
    }

    /// Applies all changes and lists them: "a" adds a node, "+" promotes, "-" demotes and "r" removes it.
    std::string settle(std::size_t limit = kMaxSystemVoters) {
        std::string steps;
        while (const auto change =
                   next_voter_change(present, 1, nodes, limit, [](RaftNode) { return true; })) {
            steps += apply(*change) + std::to_string(change->node);
            REQUIRE(steps.size() < 100);
        }
        return steps;
    }

    char apply(const MemberChange& change) {
        if (change.kind == MemberChange::Kind::kAdd) {
            present.push_back({change.node, RaftRole::kSpare});
            return 'a';
        }
        const auto member = std::ranges::find(present, change.node, &RaftMember::id);
        if (change.kind == MemberChange::Kind::kRemove) {
            present.erase(member);
            return 'r';
        }
        const bool promotes = change.kind == MemberChange::Kind::kPromote;
        member->role = promotes ? RaftRole::kVoter : RaftRole::kStandby;
        return promotes ? '+' : '-';
    }
};

TEST_SUITE("system voters") {
    TEST_CASE("a new node joins before a leaving voter is demoted") {
        VoterScenario group(3, 1);
        group.nodes[2].is_leaving = true;
        group.nodes[4].is_connected = false;
        group.nodes[5];
        CHECK(group.settle() == "a5+5-2");
    }

    TEST_CASE("small and byzantine clusters have no standbys") {
        CHECK(!uses_standbys(ReplicationMode::kCrash, 5, VoterScenario(5, 0).present));
        CHECK(!uses_standbys(ReplicationMode::kByzantine, 7, VoterScenario(5, 2).present));
        CHECK(uses_standbys(ReplicationMode::kUnsigned, 6, VoterScenario(5, 0).present));
        CHECK(VoterScenario(4, 1).settle() == "+5");
        CHECK(VoterScenario(5, 2).settle(7) == "+6+7");
    }

    TEST_CASE("a leaving voter is demoted after its replacement, and only if a quorum remains") {
        VoterScenario group(5, 1);
        group.nodes[4].is_leaving = group.nodes[5].is_leaving = true;
        CHECK(group.settle() == "+6-4-5");
        VoterScenario weak(5, 0);
        weak.nodes[2].is_connected = weak.nodes[3].is_connected = false;
        weak.nodes[5].is_leaving = true;
        CHECK(weak.settle().empty());
    }

    TEST_CASE("new nodes catch up one at a time, and a dead one blocks no other") {
        VoterScenario group(5, 0);
        group.nodes[6].is_connected = false;
        group.nodes[7] = group.nodes[8] = {};
        CHECK(group.settle() == "a6a7a8+7-7+8-8");
    }

    TEST_CASE("a caught-up standby replaces a voter that is down, draining or removed") {
        VoterScenario group(5, 2);
        group.nodes[6].is_caught_up = false;
        group.nodes[2].is_connected = false;
        CHECK(group.settle() == "");
        group.nodes[2].is_down = true;
        CHECK(group.settle() == "+7-2");
        group.nodes[3].may_lead = false;
        CHECK(group.settle() == "");
        group.nodes[2] = group.nodes[6] = {};
        CHECK(group.settle() == "+2-3");
        group.nodes.erase(4);
        CHECK(group.settle() == "+6r4");
    }

    TEST_CASE("voters are spread over regions and zones") {
        for (const char* label : {"region", "zone"}) {
            VoterScenario group(5, 4);
            for (auto& [id, node] : group.nodes) node.labels[label] = std::to_string((id - 1) / 3);
            CHECK(group.settle() == "+7-3");
        }
    }

    TEST_CASE("a demotion never costs the quorum") {
        VoterScenario group(9, 0);
        for (RaftNode id = 2; id <= 5; ++id) {
            group.nodes[id].labels["region"] = std::to_string(id);
            group.nodes[id].is_connected = false;
        }
        CHECK(group.settle() == "");
        for (RaftNode id = 2; id <= 5; ++id) group.nodes[id].is_down = true;
        CHECK(group.settle() == "-5-4-3-2");
    }
}

}  // namespace
}  // namespace aerolith
