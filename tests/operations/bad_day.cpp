// docs/operations/runbook.md, rehearsed: a majority is lost under load, and never comes back.
#include <signal.h>

#include <filesystem>
#include <fstream>

#include "ledger.h"

namespace aerolith::testing {
namespace {

std::string status_of(const std::string& binary, const std::string& conninfo) {
    return output_of(fmt::format("{} cluster status {} || true", binary, client_options(conninfo)));
}

void await_status(const std::string& binary, const std::string& conninfo, const std::string& part) {
    std::string status;
    wait_until([&] { return (status = status_of(binary, conninfo)).find(part) != status.npos; },
               [&] { return fmt::format("no \"{}\" in:\n{}", part, status); });
}

void expect_read_only(const std::string& conninfo) {
    const std::string local =
        conninfo + " options='-c read_from=local -c aerolith.announced_version=15'";
    Client client(local);
    client.expect_rows("SELECT count(*) FROM totals", "10");
    client.expect_error("SELECT * FROM no_such_table", "42P01");
    client.expect_rows("SHOW transaction_read_only", "on");
    const std::string dump =
        output_of(fmt::format("/usr/lib/postgresql/15/bin/pg_dump -d \"{}\" -T elsewhere", local));
    expect_part(dump, "COPY public.totals");
    expect_part(dump, "setval('public.entries_serial_seq'");
}

/// Node 3 has none of this table.
void create_table_elsewhere(Cluster& cluster) {
    Client client(cluster.conninfo(1));
    client.ask("ALTER NODE 2 SET (zone = 'b')");
    client.ask(
        "CREATE TABLE elsewhere (id int PRIMARY KEY) WITH (replicas = 1, placement = 'zone=b')");
    client.await_rows(
        "SELECT DISTINCT node FROM aerolith.row_places WHERE relation = 'elsewhere'::regclass",
        "2");
    client.ask("INSERT INTO elsewhere VALUES (1)");
}

/// Waits until the recovery point of node 3 includes all commits so far. REQUIRES: writers are running.
void await_recovery_point(Cluster& cluster) {
    constexpr int kCounterBits =
        18;  // below the milliseconds of the timestamp with which the file begins
    const auto now = std::chrono::system_clock::now().time_since_epoch();
    wait_until(
        [&] {
            std::uint64_t timestamp = 0;
            std::ifstream(cluster.data(3) + "/cluster/recovery-point")
                .read(reinterpret_cast<char*>(&timestamp), sizeof timestamp);
            return std::chrono::milliseconds(timestamp >> kCounterBits) > now;
        },
        [] { return "the recovery point of node 3 does not advance"; });
}

void expect_removed(Cluster& cluster, int node, const std::string& binary) {
    await_status(binary, cluster.conninfo(node), "has been removed from its cluster");
    std::string problem;
    expect(!Connection::open(cluster.conninfo(node), &problem), "a removed node takes clients");
    expect_part(problem, "has been removed from the cluster");
}

}  // namespace

void removed_nodes(const std::string& binary, const std::string&) {
    Cluster cluster(binary, 3);
    const int running = cluster.add_node(), down = cluster.add_node();
    Client client(cluster.conninfo(1));
    Client(cluster.conninfo(down)).ask("CHECKPOINT");
    cluster.signal(down, SIGKILL);
    for (const int node : {down, running}) client.ask(fmt::format("ALTER NODE {} REMOVE", node));
    expect_removed(cluster, running, binary);
    cluster.start(down);
    expect_removed(cluster, down, binary);
    cluster.signal(down, SIGKILL);
    expect_part(output_of(fmt::format("! {0} cluster recover --data-dir {1} --into {1}-recovered",
                                      binary, cluster.data(down))),
                "has been removed from its cluster");
}

static void lose_majority(const std::string& binary, bool has_placement) {
    Cluster cluster(binary, 3);
    {
        Client client(cluster.conninfo(1));
        Writers::create_tables(client);
        if (has_placement) create_table_elsewhere(cluster);
    }
    // From here on node 3 is part of every majority, and so has all that is acknowledged.
    cluster.signal(2, SIGKILL);
    await_status(binary, cluster.conninfo(3),
                 has_placement ? "database postgres: public.elsewhere"
                               : "while one is unreachable, the cluster cannot tolerate");
    Writers writers({cluster.conninfo(1)});
    for (int i = 0; i < 5; ++i) writers.await_steps();
    await_recovery_point(cluster);
    Client(cluster.conninfo(3)).ask("CHECKPOINT");
    for (int i = 0; i < 5; ++i) writers.await_steps();
    cluster.signal(1, SIGKILL);
    writers.stop();
    expect_part(status_of(binary, cluster.conninfo(3)), "voter");
    const Ledger ledger{"the end", writers.acknowledged(), writers.acknowledged()};

    await_status(binary, cluster.conninfo(3), "only 1 of them is reachable");
    expect_read_only(cluster.conninfo(3));
    const std::string target = cluster.data(3) + "-recovered";
    const std::string recover =
        fmt::format("{} cluster recover --data-dir {} --into {}", binary, cluster.data(3), target);
    expect_part(output_of("! " + recover), "in use by another server");

    cluster.signal(3, SIGKILL);
    if (has_placement) {
        expect_part(output_of("! " + recover), "postgres.public.elsewhere");
        expect(!std::filesystem::exists(target), "a recovery that was refused has left something");
        // Only a background job's commit after the last step can be uncertain.
        const std::string output =
            output_of(recover + " --accept-incomplete-tables --uncertain-transactions=discard");
        expect_part(output, "before use: postgres.public.elsewhere");
        expect(output.find("INCOMPLETE") == output.rfind("INCOMPLETE"), output);
    } else {
        expect_part(output_of(recover), "is now a standalone database");
    }

    // Its directory is as it was. It answers though it has started alone after a crash.
    cluster.start(3);
    await_status(binary, cluster.conninfo(3), "only 1 of them is reachable");
    expect_read_only(cluster.conninfo(3));
    std::string problem;
    expect(!Connection::open(cluster.conninfo(3), &problem),
           "who has not asked for old rows gets in");
    expect_part(problem, "read_from=local");
    cluster.start(1);
    cluster.wait_until_it_answers(3);
    Client rejoined(cluster.conninfo(3));
    expect_ledger(rejoined, ledger);

    Cluster anew(binary, 0);
    anew.add_founder(target);
    anew.add_node();
    Client client(anew.conninfo(2));
    expect_ledger(client, ledger);
    client.ask("DROP TABLE IF EXISTS elsewhere; INSERT INTO entries VALUES (9, 9)");
}

void bad_day(const std::string& binary, const std::string&) {
    for (const bool has_placement : {false, true}) lose_majority(binary, has_placement);
}

}  // namespace aerolith::testing
