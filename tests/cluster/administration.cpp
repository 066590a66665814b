// cluster_administration <binary> [story]: see README.md.
#include <fmt/format.h>
#include <signal.h>

#include <chrono>
#include <cstdio>

#include "harness/cluster_queries.h"
#include "harness/connection.h"

using namespace aerolith::testing;

namespace {

Answer ask(Cluster& cluster, int node, const std::string& query) {
    std::string problem;
    auto connection = Connection::open(cluster.conninfo(node), &problem);
    expect(connection != nullptr, fmt::format("node {}: {}", node, problem));
    return connection->execute(query);
}

void refused(Cluster& cluster, int node, const std::string& query, const std::string& sqlstate,
             const std::string& words) {
    const Answer answer = ask(cluster, node, query);
    expect(answer.sqlstate == sqlstate &&
               (answer.message + answer.detail).find(words) != std::string::npos,
           fmt::format("node {}: {}: {}; {}", node, query, answer.summary(), answer.detail));
}

/// Of the node, as another shows it.
void await_state(Cluster& cluster, int asked, int node, const std::string& state) {
    await(cluster, asked, fmt::format("SELECT state FROM aerolith.nodes WHERE node = {}", node),
          state);
}

std::string led_by(int node) {
    return fmt::format("SELECT count(*) FROM aerolith.raft_groups WHERE leader = {}", node);
}

/// Over TCP, for the Unix socket is the operator's.
std::string plain_conninfo(Cluster& cluster, int node) {
    const std::string info = cluster.conninfo(node);
    const std::size_t port = info.find("port="), end = info.find(' ', port);
    return fmt::format("host=127.0.0.1 {} user=plain password=plain dbname=postgres",
                       info.substr(port, end - port));
}

void refuses_plain_clients(Cluster& cluster, int node, const std::string& words) {
    std::string problem;
    expect(!Connection::open(plain_conninfo(cluster, node), &problem),
           fmt::format("node {} takes clients", node));
    expect(problem.find(words) != std::string::npos, problem);
}

int next(int node, int nodes) {
    return node % nodes + 1;
}

void await_leaders(Cluster& cluster, int asked) {
    await(cluster, asked, "SELECT count(*) FROM aerolith.raft_groups WHERE leader IS NULL", "0");
}

void drain(Cluster& cluster) {
    (void)scalar(cluster, 1, "CREATE ROLE plain LOGIN PASSWORD 'plain'");
    (void)scalar(cluster, 1, "CREATE TABLE t (id int PRIMARY KEY)");
    (void)scalar(cluster, 1, "GRANT ALL ON t TO plain");
    (void)scalar(cluster, 1, "ALTER TABLE t SPLIT AT VALUES (100), (200), (300), (400)");
    await_leaders(cluster, 1);
    const int drained = cluster.await_leader(1);
    const int other = next(drained, 3), third = next(other, 3);
    std::string problem;
    auto session = Connection::open(plain_conninfo(cluster, drained), &problem);
    expect(session && session->execute("BEGIN; INSERT INTO t VALUES (1)").ok(),
           "a session of before: " + problem);
    (void)scalar(cluster, other, fmt::format("ALTER NODE {} DRAIN", drained));
    expect(scalar(cluster, other, led_by(drained)) == "0", "it leads on");
    refuses_plain_clients(cluster, drained, "is being drained and does not accept new connections");
    expect(session->execute("INSERT INTO t VALUES (101), (201), (301); COMMIT").ok(),
           "the transaction ended");
    for (int node = 1; node <= 3; ++node) await_state(cluster, node, drained, "draining");
    refused(cluster, other, fmt::format("SELECT aerolith.transfer_leadership({})", drained),
            "55000", "cannot transfer leadership to node");
    std::printf("a node was drained\n");

    cluster.signal(drained, SIGKILL);
    cluster.start(drained);
    cluster.wait_until_it_answers(drained);
    await_leaders(cluster, other);
    refuses_plain_clients(cluster, drained, "is being drained and does not accept new connections");
    await_state(cluster, drained, drained, "draining");
    await(cluster, other, led_by(drained), "0");
    (void)scalar(cluster, third, "INSERT INTO t VALUES (2), (102), (202), (302), (402)");
    expect(scalar(cluster, drained, "SELECT count(*) FROM t") == "9", "it shows something else");

    expect(scalar(cluster, third, fmt::format("SELECT aerolith.drain_node({})", other)) == "t",
           "two may be drained");
    await(cluster, third, led_by(third),
          scalar(cluster, third, "SELECT count(*) FROM aerolith.raft_groups"));
    refused(cluster, third, fmt::format("ALTER NODE {} DRAIN", third), "55000",
            "No other voting node could become leader");
    (void)scalar(cluster, third, fmt::format("ALTER NODE {} RESUME", drained));
    (void)scalar(cluster, third, fmt::format("SELECT aerolith.resume_node({})", other));
    for (int node = 1; node <= 3; ++node) await_state(cluster, node, drained, "active");
    expect(Connection::open(plain_conninfo(cluster, drained)) != nullptr, "it takes nobody");
    await(cluster, other,
          fmt::format("SELECT {} IN (SELECT leader FROM aerolith.raft_groups)", drained), "t");
    std::printf("it stayed so over a restart, and came back\n");
}

void transfer_one_group(Cluster& cluster) {
    await_leaders(cluster, 1);
    const std::string shard =
        scalar(cluster, 1, "SELECT max(shard_id) FROM aerolith.shards WHERE consensus_group > 1");
    for (int node = 1; node <= 3; ++node) {
        const std::string statement = fmt::format("ALTER SHARD {} LEADER TO NODE {}", shard, node);
        const Answer answer = ask(cluster, next(node, 3), statement);
        expect(answer.ok() && answer.tag == "ALTER SHARD", statement + ": " + answer.summary());
    }
    const std::string group = scalar(
        cluster, 1,
        fmt::format("SELECT consensus_group FROM aerolith.shards WHERE shard_id = {}", shard));
    expect(
        scalar(cluster, 2, fmt::format("SELECT aerolith.transfer_leadership({}, 1)", group)) == "t",
        "the group has no other leader");
    refused(cluster, 1, "ALTER SHARD 12345 LEADER TO NODE 1", "42704",
            "shard 12345 does not exist");
    refused(cluster, 1, fmt::format("ALTER SHARD {} LEADER TO NODE 9", shard), "22023",
            "node 9 is not in the cluster");
    refused(cluster, 1, "SELECT aerolith.transfer_leadership(12345, 1)", "22023",
            "Raft group 12345 does not exist");
    refused(cluster, 1, fmt::format("ALTER SHARD {} MOVE REPLICA FROM NODE 1 TO NODE 2", shard),
            "55000", "The shard is replicated to every node");
    std::printf("a group was moved\n");
}

void quarantine(Cluster& cluster) {
    (void)scalar(cluster, 1, "ALTER NODE 3 QUARANTINE");
    for (int node : {1, 2}) {
        await_state(cluster, node, 3, "quarantined");
        await(cluster, node, "SELECT connected FROM aerolith.nodes WHERE node = 3", "f");
    }
    refused(cluster, 2, "ALTER NODE 2 QUARANTINE", "55000", "only 1 would be left: 1");
    refused(cluster, 2, "ALTER NODE 1 QUARANTINE", "55000", "only 1 would be left: 2");
    await_leaders(cluster, 1);
    (void)scalar(cluster, 2, "INSERT INTO t VALUES (3), (103)");
    cluster.signal(3, SIGKILL);
    cluster.start(3);
    cluster.signal(2, SIGKILL);
    cluster.start(2);
    cluster.wait_until_it_answers(2);
    await(cluster, 2, "SELECT connected FROM aerolith.nodes WHERE node = 1", "t");
    (void)scalar(cluster, 2, "INSERT INTO t VALUES (4), (104)");
    for (int node : {1, 2}) {
        await_state(cluster, node, 3, "quarantined");
        await(cluster, node, "SELECT connected FROM aerolith.nodes WHERE node = 3", "f");
    }
    wait_until(
        [&] {
            return cluster.log_tail(3).find("the peer reports that this node is in quarantine") !=
                   std::string::npos;
        },
        [&] { return "it is not told:\n" + cluster.log_tail(3); });
    expect(!Connection::open(cluster.conninfo(3)), "it takes clients without the others");
    std::printf("a node was kept out\n");
    (void)scalar(cluster, 1, "ALTER NODE 3 END QUARANTINE");
    cluster.wait_until_it_answers(3);
    expect(scalar(cluster, 3, "SELECT count(*) FROM t") == "13", "it has missed something");
    await_state(cluster, 3, 3, "active");
    std::printf("and came back\n");
}

/// Who was away meanwhile does not listen to the node that leads now, until others say otherwise.
void quarantine_ends_unheard(const std::string& binary) {
    Cluster cluster(binary, 5, {kStableLeader});
    (void)scalar(cluster, 1, "CREATE TABLE t (id int PRIMARY KEY)");
    (void)scalar(cluster, 1, "ALTER NODE 5 QUARANTINE");
    await_state(cluster, 2, 5, "quarantined");
    cluster.signal(2, SIGKILL);
    (void)scalar(cluster, 1, "ALTER NODE 5 END QUARANTINE");
    cluster.wait_until_it_answers(5);
    await(cluster, 1, "SELECT aerolith.transfer_leadership(5)", "t");
    (void)scalar(cluster, 3, "INSERT INTO t VALUES (1)");
    cluster.start(2);
    cluster.wait_until_it_answers(2);
    expect(scalar(cluster, 2, "SELECT count(*) FROM t") == "1", "it has missed something");
    await_state(cluster, 2, 5, "active");
    expect(cluster.leader(2) == 5, "another one leads");
    std::printf("a quarantine ended while a node was away\n");
}

void show_work(Cluster& cluster) {
    (void)scalar(cluster, 1, "CREATE INDEX job_index ON t (id)");
    (void)scalar(cluster, 2, "ALTER TABLE t SPLIT AT VALUES (350)");
    (void)scalar(cluster, 3, "ANALYZE t");
    await_leaders(cluster, 1);
    for (int node = 1; node <= 3; ++node) {
        const std::string seen = scalar(
            cluster, node,
            "SELECT string_agg(node || ' ' || kind || ' of ' || target || ' ' || state, ', ' ORDER "
            "BY node) FROM aerolith.jobs WHERE target = 'job_index' OR kind IN ('ANALYZE', 'shard "
            "split') AND node <> 1");
        expect(
            seen == "1 index build of job_index done, 2 shard split of t done, 3 ANALYZE of t done",
            seen);
        await(cluster, node, "SELECT count(DISTINCT node) FROM aerolith.node_metrics", "3");
        await(
            cluster, node,
            "SELECT count(*) FROM aerolith.node_metrics WHERE name IN ('peer_bytes_sent', "
            "'peer_bytes_received', 'peer_frames_sent', 'peer_frames_received', 'peer_round_trip') "
            "AND value > 0",
            "30");
        await(cluster, node,
              "SELECT sum(value) = (SELECT count(*) FROM aerolith.raft_groups) FROM "
              "aerolith.node_metrics WHERE name = 'groups_led'",
              "t");
        await(cluster, node,
              "SELECT max(value) - min(value) < 100 FROM aerolith.node_metrics WHERE name = "
              "'entries_committed'",
              "t");
    }
    std::printf("every node shows what all do\n");
}

void three_nodes(const std::string& binary) {
    Cluster cluster(binary, 3, {kStableLeader, "--commit-groups=3"});
    drain(cluster);
    transfer_one_group(cluster);
    show_work(cluster);
    quarantine(cluster);
}

constexpr std::pair<std::string_view, void (*)(const std::string&)> kStories[] = {
    {"three", three_nodes}, {"unheard", quarantine_ends_unheard}};

}  // namespace

int main(int argc, char** argv) {
    const std::string binary = argc > 1 ? argv[1] : "build/release/aerolith";
    const std::string_view wanted = argc > 2 ? argv[2] : "";
    try {
        for (const auto& [name, story] : kStories)
            if (wanted.empty() || wanted == name) story(binary);
    } catch (const std::exception& failure) {
        std::printf("FAILED: %s\n", failure.what());
        return 1;
    }
    return 0;
}
