#include "cluster/health/cluster_health.h"

#include <doctest/doctest.h>

namespace aerolith {
namespace {

/// Six nodes: five vote in the system group, and the commit groups 2 and 3 have three each.
struct SixNodes : ClusterHealth {
    SixNodes() {
        for (RaftNode node = 1; node <= 6; ++node) nodes[node];
        add_group({1, 2, 3, 4, 5});
        add_group({1, 2, 3});
        add_group({4, 5, 6});
    }
    GroupHealth& add_group(const std::set<RaftNode>& voters) {
        GroupHealth group{groups.size() + 1, *voters.begin(), voters, voters};
        group.planned = voters;
        group.eligible = {1, 2, 3, 4, 5, 6};
        group.quorum = quorum_of(mode, voters.size());
        return groups.emplace_back(std::move(group));
    }
    void stop(RaftNode node) {
        nodes[node].is_reachable = false;
        for (GroupHealth& group : groups) group.live.erase(node);
    }
};

}  // namespace

TEST_CASE_FIXTURE(SixNodes, "cluster health: the weakest group sets the fault tolerance") {
    CHECK(groups[0].fault_tolerance() == 2);
    CHECK(fault_tolerance() == 1);
    stop(6);
    CHECK(fault_tolerance() == 0);
    CHECK(find(3)->state() == "under-replicated");
    CHECK(find(2)->state() == "healthy");
    stop(5);
    CHECK(find(3)->state() == "down");
    CHECK(!check_stop(5).ok());  // It may be running, and only cut off from this node.
    CHECK(fault_tolerance() < 0);
    groups[2].is_vacant = true;
    CHECK(fault_tolerance() == 1);
}

TEST_CASE_FIXTURE(SixNodes, "cluster health: witnesses alone do not keep rows available") {
    GroupHealth& pair = add_group({1, 2, 3, 4, 5});
    pair.witnesses = {3, 4, 5};
    CHECK(pair.fault_tolerance() == 1);
    stop(1);
    CHECK(!check_stop(2).ok());
}

TEST_CASE_FIXTURE(SixNodes, "cluster health: a node may stop only if each of its groups remains") {
    for (RaftNode node = 1; node <= 6; ++node) CHECK(check_stop(node).ok());
    nodes[6].is_caught_up = false;
    CHECK(!check_stop(5).ok());
    stop(6);
    CHECK(check_stop(6).ok());
    CHECK(!check_stop(4).ok());
    CHECK(check_stop(1).ok());
    add_group({1}).planned = {2};
    CHECK(!check_stop(2).ok());
    CHECK(!check_stop(1).ok());
    CHECK(is_indispensable(1));
    CHECK(!is_indispensable(4));
}

TEST_CASE_FIXTURE(SixNodes, "cluster health: no member of a group that is down may be removed") {
    stop(6);
    CHECK(check_decommission(6).ok());
    stop(5);
    for (const RaftNode node : {4u, 5u, 6u}) CHECK(!check_decommission(node).ok());
    CHECK(check_decommission(1).ok());
    groups[2].is_vacant = true;
    CHECK(check_decommission(6).ok());
    CHECK(groups_that_need(6).empty());
}

TEST_CASE_FIXTURE(SixNodes, "cluster health: nodes that are leaving do not count as remaining") {
    nodes[2].is_leaving = nodes[3].is_leaving = true;
    CHECK(check_decommission(4).ok());
    nodes[4].is_leaving = true;
    CHECK(!check_decommission(5).ok());
}

TEST_CASE_FIXTURE(SixNodes, "cluster health: a removal does not take a replica from a table") {
    GroupHealth& pair = add_group({1, 2, 3});
    pair.replicas = 2;
    pair.witnesses = {3};
    pair.eligible = {1, 2};
    CHECK(!check_decommission(1).ok());
    CHECK(check_decommission(3).ok());
    pair.eligible.insert(4);
    CHECK(check_decommission(1).ok());
    pair.eligible.erase(4);
    stop(1);
    CHECK(check_decommission(1).ok());
    pair.voters = pair.live = pair.planned = {2};
    pair.quorum = 1;
    CHECK(pair.state() == "under-replicated");
}

TEST_CASE_FIXTURE(SixNodes, "cluster health: a node is needed until its replacement has the rows") {
    nodes[6].is_leaving = true;
    groups[2].planned = {1, 4, 5};
    CHECK(describe_needs(6) == "commit group 3 is being copied to node 1");
    groups[2].voters = groups[2].planned;
    groups[2].is_copying = true;
    CHECK(groups_that_need(6).size() == 1);
    groups[2].is_copying = false;
    CHECK(groups_that_need(6).empty());
}

}  // namespace aerolith
