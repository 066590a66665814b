// cluster_membership <binary>: see README.md.
#include <fmt/format.h>
#include <signal.h>

#include <chrono>
#include <cstdio>

#include "harness/cluster_queries.h"
#include "harness/connection.h"

using namespace aerolith::testing;

namespace {

int replace(Cluster& cluster, int gone, int asked) {
    const int added = cluster.add_node();
    retry(cluster, asked, fmt::format("SELECT aerolith.remove_node({})", gone));
    cluster.signal(gone, SIGKILL);
    return added;
}

/// Those whom a node was told of at its start are all gone, and nobody is left who could tell it
/// more.
void restart_with_other_members(const std::string& binary) {
    Cluster cluster(binary, 3);
    (void)scalar(cluster, 1, "CREATE TABLE t (n int)");
    std::vector<int> nodes{1, replace(cluster, 2, 1), replace(cluster, 3, 1)};
    (void)scalar(cluster, 1, "INSERT INTO t VALUES (1)");
    for (int round = 0; round < 2; ++round) {
        for (int node : nodes) cluster.signal(node, SIGKILL);
        for (int node : nodes) cluster.start(node);
        for (int node : nodes) cluster.wait_until_it_answers(node);
        for (int node : nodes)
            expect(scalar(cluster, node, "SELECT count(*) FROM t") == "1",
                   "what was written is lost");
        if (round == 0) nodes = {nodes[1], nodes[2], replace(cluster, 1, nodes[1])};
    }
    std::printf("all nodes replaced, killed and started\n");
}

/// A node that was told of one other joins also when that one does not lead.
void join_by_a_follower(const std::string& binary) {
    Cluster cluster(binary, 3);
    const int follower = cluster.await_leader(1) == 2 ? 3 : 2;
    (void)scalar(cluster, 1, "CREATE TABLE t (n int)");
    const int added = cluster.add_node(follower);
    expect(scalar(cluster, added, "SELECT count(*) FROM t") == "0", "it has no table");
    std::printf("joined by a follower\n");
}

}  // namespace

int main(int argc, char** argv) {
    try {
        const std::string binary = argc > 1 ? argv[1] : "build/release/aerolith";
        join_by_a_follower(binary);
        restart_with_other_members(binary);
    } catch (const std::exception& failure) {
        std::printf("FAILED: %s\n", failure.what());
        return 1;
    }
    return 0;
}
