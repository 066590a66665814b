// cluster_log_members <binary>: see README.md.
#include <fmt/format.h>
#include <signal.h>

#include <cstdio>

#include "harness/cluster_queries.h"
#include "harness/connection.h"

using namespace aerolith::testing;

namespace {

constexpr int kNodes = 5;
constexpr long kMegabytes = 20;

/// How many voters and other members each of the table's groups has.
const std::string kMembers =
    "SELECT string_agg(DISTINCT members, ', ') FROM (SELECT count(*) FILTER (WHERE role = 'voter') "
    "|| '+' || count(*) FILTER (WHERE role <> 'voter') members FROM aerolith.replicas WHERE "
    "consensus_group IN (SELECT consensus_group FROM aerolith.shards WHERE relation = "
    "'event'::regclass) GROUP BY consensus_group) groups";

long received(Cluster& cluster, int node) {
    return std::stol(scalar(cluster, node,
                            fmt::format("SELECT sum(value) FROM aerolith.node_metrics WHERE name = "
                                        "'peer_bytes_received' AND node = {}",
                                        node)));
}

/// Returns a node inside or outside the table's group that does not lead the system group.
int find_node(Cluster& cluster, bool is_member) {
    return std::stoi(scalar(
        cluster, 1,
        fmt::format("SELECT min(node) FROM aerolith.nodes WHERE NOT is_leader AND {} = (node IN "
                    "(SELECT r.node FROM aerolith.replicas r JOIN aerolith.shards USING "
                    "(consensus_group) WHERE relation = 'event'::regclass))",
                    is_member)));
}

/// Only nodes with rows get what is written to them.
void write_much(Cluster& cluster) {
    for (int node = 1; node <= kNodes; ++node) await(cluster, node, kMembers, "3+0");
    const int outsider = find_node(cluster, false), voter = find_node(cluster, true);
    const long outsider_before = received(cluster, outsider),
               voter_before = received(cluster, voter);
    for (long megabyte = 0; megabyte < kMegabytes; ++megabyte)
        (void)scalar(cluster, voter,
                     fmt::format("INSERT INTO event SELECT n, repeat(md5(n::text), 32) FROM "
                                 "generate_series({}, {}) n",
                                 megabyte * 1000 + 1, megabyte * 1000 + 1000));
    const long to_outsider = received(cluster, outsider) - outsider_before;
    const long to_voter = received(cluster, voter) - voter_before;
    expect(to_outsider < kMegabytes * 1'000'000 / 4,
           fmt::format("node {} got {} bytes of rows that it has not", outsider, to_outsider));
    std::printf("%ld MB written: a node without the rows got %ld kB, one with them %ld kB\n",
                kMegabytes, to_outsider / 1000, to_voter / 1000);
    expect_everywhere(
        cluster, "SELECT count(*) || ' ' || sum(id) FROM event",
        fmt::format("{} {}", kMegabytes * 1000, kMegabytes * 1000 * (kMegabytes * 1000 + 1) / 2));
}

/// What is written while nodes are away, and while rows come to nodes that had no log, is there.
void move_about(Cluster& cluster) {
    const int away = find_node(cluster, true);
    const int asked = away % kNodes + 1;
    cluster.signal(away, SIGKILL);
    for (int from = 0; from < 10; ++from)
        (void)scalar(cluster, asked,
                     fmt::format("UPDATE event SET body = 'changed' WHERE id % 10 = {}", from));
    (void)scalar(cluster, asked, "ALTER TABLE event SET (replicas = 4)");
    (void)scalar(cluster, asked, "DELETE FROM event WHERE id % 2 = 0");
    cluster.start(away);
    cluster.wait_until_it_answers(away);
    await(cluster, asked, kMembers, "4+0");
    (void)scalar(cluster, asked, "UPDATE event SET body = 'again' WHERE id % 3 = 0");
    (void)scalar(cluster, asked, "ALTER TABLE event RESET (replicas)");
    await(cluster, asked, kMembers, "5+0");
    const std::string counts =
        scalar(cluster, asked,
               "SELECT count(*) || ' ' || count(*) FILTER (WHERE body = 'again') FROM event");
    expect(counts == fmt::format("{} {}", kMegabytes * 500, (kMegabytes * 1000 + 3) / 6),
           "rows are missing: " + counts);
    expect_everywhere(cluster,
                      "SELECT count(*) || ' ' || count(*) FILTER (WHERE body = 'again') FROM event",
                      counts);
    std::printf("nodes that came to the log later have the same rows\n");
}

void run(const std::string& binary) {
    Cluster cluster(binary, kNodes, {kStableLeader, "--commit-groups=1"});
    (void)scalar(cluster, 1,
                 "CREATE TABLE event (id int PRIMARY KEY, body text) WITH (sharding = 'hash', "
                 "shards = 1, replicas = 3)");
    write_much(cluster);
    move_about(cluster);
    for (int node = 1; node <= kNodes; ++node) cluster.expect_running(node);
}

}  // namespace

int main(int argc, char** argv) {
    return argc == 2 ? run_test([&] { run(argv[1]); }) : 2;
}
