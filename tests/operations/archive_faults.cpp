// The archive of a cluster while clients write, shards split, rows move and whichever node is killed: any moment restores to
// what the clients' ledger says.
#include <signal.h>

#include <filesystem>
#include <random>
#include <span>

#include "harness/seed.h"
#include "ledger.h"

namespace aerolith::testing {
namespace {

/// A commit's timestamp is of the moment in which it is decided, in milliseconds.
Ledger note_moment(Client& client, const Writers& writers) {
    Ledger ledger{.before = writers.await_steps()};
    ledger.moment = client.ask("SELECT date_trunc('milliseconds', clock_timestamp())");
    client.await_rows(
        fmt::format("SELECT clock_timestamp() > timestamptz '{}' + '1ms'", ledger.moment), "t");
    ledger.after = writers.acknowledged();
    return ledger;
}

void await_backup(Client& client, const std::string& place) {
    wait_until(
        [&] {
            return !client.connection()
                        .execute(fmt::format("SHOW BACKUPS IN '{}'", place))
                        .rows.empty();
        },
        [] { return "no backup is taken"; });
}

std::vector<Ledger> archive_under_faults(const std::string& binary, const std::string& place,
                                         int rounds) {
    const unsigned seed = choose_seed();
    fmt::print("seed {}\n", seed);
    std::mt19937 random(seed);
    Cluster cluster(binary, 3,
                    {"-c", "aerolith.backup_to=" + place, "-c", "aerolith.archive_interval=300"});
    Client first(cluster.conninfo(1));
    await_backup(first, place);
    Writers::create_tables(first);
    first.ask("ALTER TABLE entries SET (replicas = 2)");
    const Writers writers({cluster.conninfo(1), cluster.conninfo(2), cluster.conninfo(3)});
    std::vector<Ledger> ledgers;
    for (int round = 0; round < rounds; ++round) {
        const int leader = cluster.await_leader(1);
        const int victim = round % 3 == 2 ? leader % 3 + 1 : leader;
        Client client(cluster.conninfo(victim % 3 + 1)), other(cluster.conninfo(victim % 3 + 1));
        const std::string meanwhile[] = {
            fmt::format("BACKUP CLUSTER TO '{}' WITH (full = {})", place, random() % 4 == 0),
            fmt::format("ALTER TABLE totals SPLIT AT VALUES ({})", random() % 10),
            fmt::format("ALTER TABLE totals SET (replicas = {})", 2 + random() % 2)};
        other.connection().send(meanwhile[random() % std::size(meanwhile)]);
        const std::size_t known = ledgers.size();
        ledgers.push_back(note_moment(client, writers));
        cluster.signal(victim, SIGKILL);
        if (random() % 2 == 0) ledgers.push_back(note_moment(client, writers));
        cluster.start(victim);
        cluster.wait_until_it_answers(victim);
        for (const Ledger& ledger : std::span(ledgers).subspan(known))
            await_archived(client, place, ledger.moment);
    }
    return ledgers;
}

}  // namespace

void archive_faults(const std::string& binary, const std::string& rounds) {
    const TemporaryDirectory scratch;
    const std::string place = "file://" + scratch.path();
    for (const Ledger& ledger :
         archive_under_faults(binary, place, rounds.empty() ? 3 : std::stoi(rounds))) {
        const auto alone = start_server({.binary = binary});
        Client client(alone->conninfo());
        client.ask(
            fmt::format("RESTORE CLUSTER FROM '{}' WITH (until = '{}')", place, ledger.moment));
        expect_ledger(client, ledger);
    }
}

void archive_places(const std::string& binary, const std::string&) {
    const TemporaryDirectory scratch;
    const std::string place = "file://" + scratch.path();
    Cluster cluster(binary, 4,
                    {kStableLeader, "--commit-groups=1", "-c", "aerolith.backup_to=" + place, "-c",
                     "aerolith.archive_interval=300"});
    const int leader = cluster.await_leader(1), old = leader % 4 + 1, lost = old % 4 + 1;
    Client client(cluster.conninfo(leader)), reader(cluster.conninfo(leader));
    const auto expect_restored = [&](const std::string& query) {
        const std::string moment = client.ask("SELECT now() + '1ms'");
        client.await_rows(
            fmt::format("INSERT INTO tick VALUES (now()) RETURNING at - interval '2ms' > '{}'",
                        moment),
            "t");
        await_archived(client, place, moment);
        const auto alone = start_server({.binary = binary});
        Client restored(alone->conninfo());
        restored.ask(fmt::format("RESTORE CLUSTER FROM '{}'", place));
        restored.expect_rows(query, client.ask(query));
    };
    await_backup(client, place);
    client.ask("CREATE TABLE tick (at timestamptz)");
    client.ask(fmt::format("ALTER NODE {} SET (zone = 'a')", old));
    client.ask(
        "CREATE TABLE far (id int PRIMARY KEY, note text) WITH (replicas = 1, placement = "
        "'zone=a')");
    client.ask(
        "INSERT INTO far SELECT g, repeat(md5(g::text), 30) FROM generate_series(1, 10000) g");

    // The history moves with the rows.
    reader.ask("BEGIN ISOLATION LEVEL REPEATABLE READ; SELECT 1");
    client.ask("DELETE FROM far WHERE id % 10 = 0");
    client.ask(fmt::format("ALTER NODE {} SET (zone = 'a')", lost));
    client.ask(fmt::format("ALTER NODE {} SET (zone = 'b')", old));
    client.await_rows(fmt::format("SELECT DISTINCT state FROM aerolith.row_places "
                                  "WHERE relation = 'far'::regclass AND node = {}",
                                  lost),
                      "complete");
    client.await_rows("SELECT DISTINCT node FROM aerolith.row_places", std::to_string(lost));
    client.expect_error(fmt::format("ALTER NODE {} REMOVE", lost), "55000");
    reader.expect_rows("SELECT count(*) FROM far", "10000");
    reader.ask("COMMIT");
    expect_restored("SELECT count(*), sum(hashtext(note)) FROM far");

    cluster.signal(lost, SIGKILL);
    client.ask("DROP TABLE far");
    client.await_rows("SELECT count(*) FROM aerolith.jobs WHERE kind = 'BACKUP' AND state = 'done'",
                      "2");
    client.ask("CREATE TABLE later AS SELECT 1 AS one");
    expect_restored("TABLE later");
}

void archive_handover(const std::string& binary, const std::string&) {
    const TemporaryDirectory scratch;
    const auto lead_to = [&](const std::string& target) {
        std::filesystem::create_symlink(target, scratch.path() + "/next");
        std::filesystem::rename(scratch.path() + "/next", scratch.path() + "/link");
    };
    lead_to(".");
    const std::string place = "file://" + scratch.path() + "/link/backups";
    Cluster cluster(binary, 3,
                    {"-c", "aerolith.backup_to=" + place, "-c", "aerolith.archive_interval=300"});
    Client client(cluster.conninfo(1));
    const auto move = [&](const std::string& table, int node) {
        client.ask(fmt::format("ALTER TABLE {} SET (placement = 'zone=z{}')", table, node));
        client.await_rows(fmt::format("SELECT state FROM aerolith.row_places "
                                      "WHERE relation = '{}'::regclass AND node = {}",
                                      table, node),
                          "complete");
    };
    await_backup(client, place);
    for (const int node : {1, 2, 3})
        client.ask(fmt::format("ALTER NODE {0} SET (zone = 'z{0}')", node));
    for (const char* table : {"far", "other"})
        client.ask(fmt::format(
            "CREATE TABLE {} (id int PRIMARY KEY) WITH (replicas = 1, placement = 'zone=z1')",
            table));

    lead_to("/dev/null");
    client.ask("INSERT INTO far VALUES (1), (2)");
    const std::string moment = client.ask("SELECT date_trunc('milliseconds', now() + '1ms')");
    move("far", 2);
    client.ask("DELETE FROM far");
    client.await_rows(
        fmt::format("SELECT aerolith.transfer_leadership({})", cluster.await_leader(1) % 3 + 1),
        "t");
    // For each the new leader looks at where all rows lie.
    for (const int node : {2, 3}) move("other", node);
    lead_to(".");

    await_archived(client, place, moment);
    client.await_rows("SELECT node FROM aerolith.row_places ORDER BY 1", "2 3");
    const auto alone = start_server({.binary = binary});
    Client restored(alone->conninfo());
    restored.ask(fmt::format("RESTORE CLUSTER FROM '{}' WITH (until = '{}')", place, moment));
    restored.expect_rows("TABLE far", "1 2");
}

}  // namespace aerolith::testing
