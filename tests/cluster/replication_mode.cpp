// cluster_replication_mode <binary>: see README.md.
#include <fmt/format.h>
#include <signal.h>

#include <cstdio>

#include "harness/cluster_queries.h"
#include "harness/connection.h"

using namespace aerolith::testing;

namespace {

Answer ask(Cluster& cluster, int node, const std::string& statement) {
    return Connection::open(cluster.conninfo(node))->execute(statement);
}

void refused(Cluster& cluster, const std::string& mode, const std::string& state,
             const std::string& words) {
    const Answer answer = ask(cluster, 1, "ALTER CLUSTER SET replication TO " + mode);
    expect(answer.sqlstate == state && answer.summary().find(words) != std::string::npos,
           mode + ": " + answer.summary());
}

/// Byzantine mode allocates OIDs differently from the other modes.
void expect_increasing_oid(Cluster& cluster, int node) {
    const std::string oid = scalar(cluster, node, "SELECT lo_create(0)");
    const std::string highest =
        scalar(cluster, node,
               "SELECT greatest(max(oid), 't'::regclass::oid) FROM pg_largeobject_metadata");
    expect(oid == highest, "new OID " + oid + " is below " + highest);
}

void expect_mode(Cluster& cluster, const std::string& mode, int rows) {
    for (int node = 1; node <= cluster.size(); ++node) {
        await_mode(cluster, node, mode);
        await(cluster, node, "SELECT count(*) FROM t", std::to_string(rows));
    }
    for (int node = 1; node <= cluster.size(); ++node) expect_increasing_oid(cluster, node);
}

void change(Cluster& cluster, int asked, const std::string& mode) {
    const Answer answer = administer(cluster, asked, "ALTER CLUSTER SET replication TO " + mode);
    expect(answer.ok() && answer.tag == "ALTER CLUSTER", answer.summary());
}

void change_and_back(const std::string& binary) {
    Cluster cluster(binary, 3);
    (void)scalar(cluster, 1, "CREATE TABLE t (n int)");
    (void)scalar(cluster, 2, "INSERT INTO t VALUES (1)");
    refused(cluster, "nothing", "22023", "unrecognized replication mode");
    change(cluster, 1, "crash");
    cluster.signal(3, SIGKILL);
    await(cluster, 1, "SELECT connected FROM aerolith.nodes WHERE node = 3", "f");
    refused(cluster, "byzantine", "55000", "cannot change the replication mode without node 3");
    cluster.start(3);
    cluster.wait_until_it_answers(3);
    await(cluster, 1, "SELECT connected FROM aerolith.nodes WHERE node = 3", "t");

    change(cluster, 2, "byzantine");
    expect_mode(cluster, "byzantine", 1);
    (void)scalar(cluster, 3, "INSERT INTO t VALUES (2)");
    std::printf("byzantine from here on\n");

    cluster.configure("replication byzantine\n");
    (void)cluster.add_node();
    expect_mode(cluster, "byzantine", 2);
    std::printf("a node that joins finds out how often the mode was changed\n");

    await(cluster, 1, "SELECT bool_and(connected) FROM aerolith.nodes", "t");
    change(cluster, 1, "crash");
    for (int node = 1; node <= cluster.size(); ++node) cluster.signal(node, SIGKILL);
    for (int node = 1; node <= cluster.size(); ++node) cluster.start(node);
    for (int node = 1; node <= cluster.size(); ++node) cluster.wait_until_it_answers(node);
    expect_mode(cluster, "crash", 2);
    (void)scalar(cluster, 4, "INSERT INTO t VALUES (3)");
    expect_mode(cluster, "crash", 3);
    std::printf("back again, although all were killed meanwhile\n");

    for (const char* mode : {"byzantine", "crash"}) {
        await(cluster, 1, "SELECT bool_and(connected) FROM aerolith.nodes", "t");
        change(cluster, 1, mode);
        expect_mode(cluster, mode, 3);
    }

    await(cluster, 1, "SELECT bool_and(connected) FROM aerolith.nodes", "t");
    change(cluster, 3, "unsigned");
    expect_mode(cluster, "unsigned", 3);
    (void)scalar(cluster, 2, "INSERT INTO t VALUES (4)");
    expect_mode(cluster, "unsigned", 4);
    refused(cluster, "crash", "0A000", "cannot change the replication mode from \"unsigned\"");
}

}  // namespace

int main(int argc, char** argv) {
    const std::string binary = argc > 1 ? argv[1] : "build/release/aerolith";
    return run_test([&] { change_and_back(binary); });
}
