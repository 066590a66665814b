#include "cluster/placement/member_change.h"

#include <doctest/doctest.h>

#include "cluster/raft/raft_configuration.h"

namespace aerolith {
namespace {

MemberPlan member_plan(std::set<RaftNode> of_second_group) {
    const std::set<RaftNode> nodes{1, 2, 3, 4, 5};
    return {nodes, nodes, {{2, std::move(of_second_group)}}};
}

RaftConfiguration voters(std::initializer_list<RaftNode> nodes) {
    RaftConfiguration members;
    for (const RaftNode node : nodes) members.push_back({node, RaftRole::kVoter});
    return members;
}

TEST_CASE("a group's log goes to those of its planned members that are in the cluster") {
    CHECK(target_voters(2, member_plan({1, 2, 4, 6}), {}) == std::set<RaftNode>{1, 2, 4});
    CHECK(target_voters(3, member_plan({1, 2, 4}), {}).size() == 5);
    CHECK(target_voters(2, member_plan({6}), voters({3, 4, 5})) == std::set<RaftNode>{3, 4, 5});
}

TEST_CASE("a leaving voter waits for a node that is down only if the group needs that node") {
    MemberPlan plan = member_plan({1, 2, 4});
    plan.leaving = {3};
    plan.unreachable = {4};
    RaftConfiguration members = voters({1, 2, 3});
    members.push_back({4, RaftRole::kSpare});
    CHECK(target_voters(3, plan, members) == std::set<RaftNode>{1, 2, 5});
    CHECK(!next_change(members, 1, plan, target_voters(2, plan, members),
                       [](RaftNode) { return true; }));
    CHECK(keeps_quorum_without(3, voters({1, 2, 3, 4}), plan, ReplicationMode::kCrash));
    CHECK(!keeps_quorum_without(3, voters({1, 3, 4}), plan, ReplicationMode::kCrash));
}

TEST_CASE("members of a group change one after the other") {
    const MemberPlan placed = member_plan({2, 3, 4});
    RaftConfiguration members = voters({1, 2, 3});
    std::string steps;
    RaftNode leader = 1;
    for (int step = 0; step < 20; ++step) {
        const auto change = next_change(members, leader, placed, target_voters(2, placed, members),
                                        [](RaftNode) { return true; });
        if (!change) break;
        using Kind = MemberChange::Kind;
        constexpr std::string_view kWords[] = {"add",    "promote",   "demote",
                                               "retire", "hand over", "remove"};
        steps += fmt::format("{} {} ", kWords[static_cast<int>(change->kind)], change->node);
        if (change->kind == Kind::kAdd) members.push_back({change->node, RaftRole::kSpare});
        if (change->kind == Kind::kHandOver) leader = change->node;
        if (change->kind == Kind::kRemove)
            std::erase(members, RaftMember{change->node, RaftRole::kSpare});
        for (RaftMember& member : members) {
            if (member.id != change->node) continue;
            if (change->kind == Kind::kPromote) member.role = RaftRole::kVoter;
            if (change->kind == Kind::kDemote) member.role = RaftRole::kStandby;
            if (change->kind == Kind::kRetire) member.role = RaftRole::kSpare;
        }
    }
    CHECK(steps == "add 4 promote 4 hand over 2 demote 1 retire 1 remove 1 ");
}

}  // namespace
}  // namespace aerolith
