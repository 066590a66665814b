#include "cluster/placement/group_plan.h"

#include <doctest/doctest.h>

namespace aerolith {
namespace {

struct PlannedGroups {
    using Nodes = std::set<RaftNode>;
    GroupDirectory directory{1, {GroupSpec()}};
    std::set<ReplicaPolicy> policies;
    PlacementMembers nodes;

    void resize(RaftNode count) {
        nodes.all.clear();
        for (RaftNode node = 1; node <= count; ++node) nodes.all.insert(node);
        nodes.take = nodes.all;
        settle();
    }
    void settle() {
        for (int round = 0; round < 5; ++round) directory = plan_groups(directory, policies, nodes);
        CHECK(plan_groups(directory, policies, nodes) == directory);
    }
};

TEST_CASE_FIXTURE(PlannedGroups, "commit groups: their number follows the nodes") {
    resize(5);
    CHECK(directory.groups == std::vector{GroupSpec()});
    for (const RaftNode count : {6u, 7u, 8u, 9u, 30u, 10u, 6u, 30u}) {
        resize(count);
        CHECK(directory.pool({}).size() == (count + 2) / 3);
        Nodes used;
        for (const std::uint64_t group : directory.pool({})) {
            CHECK(directory.find(group)->members.size() == 3);
            used.merge(Nodes(directory.find(group)->members));
        }
        CHECK(used == nodes.all);
    }
    CHECK(directory.groups.size() == 10);
    resize(3);
    CHECK(directory.pool({}) == std::vector{kFirstCommitGroup});
    CHECK_FALSE(directory.members().contains(kFirstCommitGroup));
    for (GroupSpec& group : std::span(directory.groups).subspan(1)) {
        CHECK(group.members == nodes.all);
        group.state = GroupSpec::State::kIdle;
    }
    settle();
    CHECK(directory.members().empty());
}

TEST_CASE_FIXTURE(PlannedGroups, "commit groups: only the group of a draining node changes") {
    resize(9);
    auto expected = directory.members();
    nodes.take.erase(2);
    settle();
    expected[kFirstCommitGroup] = {1, 3, 4};
    CHECK(directory.members() == expected);
}

TEST_CASE_FIXTURE(PlannedGroups, "commit groups: a replacement that fails is itself replaced") {
    resize(9);
    GroupSpec& first = directory.groups.front();
    first.voters = first.members;
    nodes.take.erase(2);
    nodes.leaving = {2};
    settle();
    CHECK(directory.groups.front().members == Nodes{1, 3, 4});
    nodes.behind = {3, 4};
    settle();
    CHECK(directory.groups.front().members == Nodes{1, 3, 5});
}

TEST_CASE_FIXTURE(PlannedGroups, "commit groups: members are in different zones") {
    resize(6);
    for (const RaftNode node : nodes.all)
        nodes.labels[node] = {{"zone", std::to_string((node + 1) / 2)}};
    settle();
    for (const GroupSpec& group : directory.groups) {
        Nodes zones;
        for (const RaftNode node : group.members) zones.insert((node + 1) / 2);
        CHECK(zones.size() == 3);
    }
}

TEST_CASE_FIXTURE(PlannedGroups, "commit groups: members have the labels of the policy") {
    for (const RaftNode node : {2u, 3u, 4u, 5u}) nodes.labels[node] = {{"region", "eu"}};
    nodes.labels[1] = {{"region", "us"}};
    policies = {{0, "region=eu"}, {0, "region=us"}, {0, "region=asia"}};
    resize(5);
    REQUIRE(directory.groups.size() == 3);
    CHECK(directory.groups[2].members == Nodes{1});
    CHECK(directory.groups[1].members == Nodes{2, 3, 4, 5});
    nodes.labels[2] = nodes.labels[3] = nodes.labels[1];
    settle();
    CHECK(directory.groups[1].members == Nodes{4, 5});
    CHECK(directory.groups[1].planned_voters().size() == 3);
    CHECK(directory.groups.at(2).members == Nodes{1, 2, 3});

    policies.erase({0, "region=eu"});
    settle();
    CHECK(directory.groups[1].state == GroupSpec::State::kDraining);
    CHECK(directory.groups[1].members == Nodes{4, 5});
}

TEST_CASE_FIXTURE(PlannedGroups, "commit groups: those of dropped tables are reused") {
    resize(3);
    for (int round = 0; round < 70; ++round) {
        const ReplicaPolicy policy{1, "rack=" + std::to_string(round)};
        nodes.labels[1] = {{"rack", std::to_string(round)}};
        directory = plan_groups(directory, {policy}, nodes);
        REQUIRE(directory.pool(policy).size() == 1);
        for (GroupSpec& group : directory.groups)
            group.is_vacant = group.state == GroupSpec::State::kDraining;
    }
}

TEST_CASE_FIXTURE(PlannedGroups,
                  "commit groups: one that is down keeps its members and gets a substitute") {
    const ReplicaPolicy policy{1, "zone=a"};
    policies = {policy};
    nodes.labels[3] = {{"zone", "a"}};
    resize(3);
    directory.groups.at(1).is_down = true;
    nodes.behind = {3};
    std::swap(nodes.labels[2], nodes.labels[3]);
    settle();
    CHECK(directory.groups[1].members == Nodes{3});
    CHECK(directory.find(directory.live_pool(policy).at(0))->members == Nodes{2});
}

TEST_CASE_FIXTURE(PlannedGroups, "commit groups: with one for each node, each node is in three") {
    directory.has_group_per_node = true;
    for (const RaftNode count : {6u, 7u, 9u, 8u, 150u}) {
        resize(count);
        std::map<RaftNode, int> memberships;
        for (const std::uint64_t group : directory.pool({}))
            for (const RaftNode node : directory.find(group)->members) ++memberships[node];
        CHECK(memberships.size() == count);
        for (const auto& [node, groups] : memberships) CHECK(groups == 3);
    }
}

TEST_CASE_FIXTURE(PlannedGroups, "commit groups: a deleted one is neither reused nor changed") {
    resize(9);
    resize(6);
    directory.groups.at(2).state = GroupSpec::State::kDeleted;
    directory.groups.at(2).is_vacant = true;
    const GroupSpec deleted = directory.groups.at(2);
    resize(9);
    CHECK(directory.pool({}) == std::vector<std::uint64_t>{2, 3, 5});
    CHECK(directory.groups.at(2) == deleted);
}

TEST_CASE_FIXTURE(PlannedGroups, "commit groups: table options cannot use them up") {
    for (std::uint32_t replicas = 3; replicas <= 200; ++replicas) policies.insert({replicas});
    resize(3);
    CHECK(directory.groups.size() == kGroupsForTableOptions + 4 * 3);
    resize(6);
    CHECK(directory.pool({}).size() == 2);
}

}  // namespace
}  // namespace aerolith
