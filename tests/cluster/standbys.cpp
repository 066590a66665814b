// cluster_standbys <binary>: see README.md.
#include <fmt/format.h>
#include <signal.h>

#include <cstdio>

#include "harness/cluster_queries.h"
#include "harness/timing.h"

using namespace aerolith::testing;

namespace {

constexpr const char* kStandbys =
    "SELECT coalesce(string_agg(node::text, ','), 'none') FROM aerolith.nodes WHERE role <> "
    "'voter'";

void make_standby(Cluster& cluster, int node) {
    retry(cluster, 1, fmt::format("ALTER NODE {} DRAIN", node));
    await(cluster, node, kStandbys, std::to_string(node));
    retry(cluster, node, fmt::format("ALTER NODE {} RESUME", node));
}

void standby_is_a_full_member(Cluster& cluster) {
    make_standby(cluster, 2);
    for (int node : {1, 2})
        retry(cluster, 2, fmt::format("ALTER NODE {} SET (disk = 'fast')", node));
    retry(cluster, 2,
          "CREATE TABLE IF NOT EXISTS t (id int PRIMARY KEY) WITH (replicas = 2, placement = "
          "'disk=fast')");
    retry(cluster, 2, "INSERT INTO t VALUES (1) ON CONFLICT DO NOTHING");
    await(cluster, 2, "SELECT count(*) > 0 FROM aerolith.row_places WHERE node = 2", "t");
    retry(cluster, 2,
          "SELECT aerolith.receipt(applied_index) FROM aerolith.raft_groups WHERE consensus_group "
          "= 1");
    retry(cluster, 2, "SELECT aerolith.take_digests()");
    await(cluster, 2,
          "SELECT count(*) FROM aerolith.jobs WHERE kind = 'joining' AND state <> 'done'", "0");
    std::printf("a drained voter was replaced, and works as a standby\n");
}

void replace_dead_voter(Cluster& cluster) {
    await(cluster, 1, "SELECT aerolith.transfer_leadership(3)", "t");
    cluster.signal(3, SIGKILL);
    retry(cluster, 2, "INSERT INTO t VALUES (2) ON CONFLICT DO NOTHING");
    await(cluster, 1, kStandbys, "3");
    cluster.start(3);
    cluster.wait_until_it_answers(3);
    await(cluster, 3, "SELECT count(*) FROM t", "2");
    std::printf("a dead leader was replaced\n");
}

void change_mode(Cluster& cluster, const std::string& mode, const std::string& voters) {
    for (int node = 1; node <= cluster.size(); ++node)
        await(cluster, node, "SELECT bool_and(connected) FROM aerolith.nodes", "t");
    const Answer answer = administer(cluster, 3, "ALTER CLUSTER SET replication TO " + mode);
    expect(answer.ok(), answer.summary());
    for (int node = 1; node <= cluster.size(); ++node) await_mode(cluster, node, mode);
    await(cluster, 1, "SELECT count(*) FROM aerolith.nodes WHERE role = 'voter'", voters);
    std::printf("%s mode has %s voters\n", mode.c_str(), voters.c_str());
}

void standby_notices_lost_quorum(Cluster& cluster) {
    make_standby(cluster, 2);
    const auto local = Connection::open(cluster.conninfo(2) + " options='-c read_from=local'");
    expect(local != nullptr, "could not connect to the standby");
    for (int node : {4, 5, 6}) cluster.signal(node, SIGKILL);
    wait_until(
        [&] {
            return local->execute("SELECT FROM aerolith.nodes WHERE is_leader").tag == "SELECT 0";
        },
        [] { return std::string("the standby still reports a leader"); });
    for (int node : {4, 5, 6}) cluster.start(node);
    for (int node = 1; node <= cluster.size(); ++node) cluster.wait_until_it_answers(node);
    std::printf("the standby noticed the loss of the quorum\n");
}

void replace_removed_voter(Cluster& cluster) {
    (void)scalar(cluster, 1, "ALTER NODE 6 REMOVE");
    await(cluster, 2, kStandbys, "none");
    await(cluster, 2, "SELECT count(*) FROM t", "2");
}

}  // namespace

int main(int argc, char** argv) {
    const std::string binary = argc > 1 ? argv[1] : "build/release/aerolith";
    return run_test([&] {
        Cluster cluster(binary, 6, {}, nullptr, "replication byzantine\n");
        await(cluster, 1, kStandbys, "none");
        change_mode(cluster, "crash", "5");
        standby_is_a_full_member(cluster);
        replace_dead_voter(cluster);
        standby_notices_lost_quorum(cluster);
        replace_removed_voter(cluster);
    });
}
