// Backups of a cluster while clients write, shards split and a node is killed: each restores to what the
// clients' ledger says.
#include <signal.h>

#include <random>

#include "harness/failpoint.h"
#include "harness/seed.h"
#include "ledger.h"

namespace aerolith::testing {
namespace {

void expect_backup(Client& client, const Ledger& ledger) {
    expect_ledger(client, ledger);
    client.expect_rows("SELECT count(*), sum(id), (SELECT count(*) FROM placed) FROM ballast",
                       "20000|200010000|1000");
}

/// The node that is killed has neither clients nor rows that only it has.
Ledger back_up_under_faults(Cluster& cluster, const Writers& writers, const std::string& place,
                            const char* failpoint, std::mt19937& random) {
    Client client(cluster.conninfo(1)), other(cluster.conninfo(2));
    const auto try_until_done = [](Client& who, const std::string& sql) {
        Answer answer;
        wait_until([&] { return !is_of_failover(answer = who.connection().execute(sql)); },
                   [&] { return sql + ": " + answer.summary(); });
        return answer;
    };
    if (random() % 2 == 0)
        (void)other.connection().execute("SELECT aerolith.transfer_leadership(3)");
    Ledger ledger{.before = writers.await_steps()};
    const std::string sql =
        fmt::format("BACKUP CLUSTER TO '{}' WITH (full = {})", place, random() % 4 == 0);
    other.connection().send(
        fmt::format("ALTER TABLE ballast SPLIT AT VALUES ({})", random() % 20000));
    Failpoint pause(cluster.data(1), failpoint);
    client.connection().send(sql);
    std::optional<Answer> answer = pause.wait_until_reached_or_finished(client.connection());
    expect(!answer || !answer->ok(), fmt::format("the backup did not reach {}", failpoint));
    cluster.signal(3, SIGKILL);
    pause.release();
    if (!answer) answer = client.connection().receive();
    expect(answer.has_value(), "the backup does not end");
    if (is_of_failover(*answer)) answer = try_until_done(client, sql);
    expect(answer->ok(), sql + ": " + answer->summary());
    ledger.moment = *answer->rows.at(0).at(0);
    ledger.after = writers.acknowledged();
    cluster.start(3);
    cluster.wait_until_it_answers(3);
    return ledger;
}

std::vector<Ledger> take_backups(const std::string& binary, const std::string& place, int rounds) {
    const unsigned seed = choose_seed();
    fmt::print("seed {}\n", seed);
    std::mt19937 random(seed);
    Cluster cluster(binary, 3, {"--failpoints"});
    Client client(cluster.conninfo(1));
    Writers::create_tables(client);
    for (const char* sql :
         {"CREATE TABLE ballast (id int PRIMARY KEY, filler text)",
          "INSERT INTO ballast SELECT g, repeat(md5(g::text), 10) FROM generate_series(1, 20000) g",
          "CREATE TABLE placed (id int PRIMARY KEY) WITH (replicas = 2)",
          "INSERT INTO placed SELECT generate_series(1, 1000)"})
        client.ask(sql);
    const Writers writers({cluster.conninfo(1), cluster.conninfo(2)});
    std::vector<Ledger> ledgers;
    constexpr const char* kFailpoints[] = {"backup.snapshot_taken", "backup.started",
                                           "backup.data_written"};
    for (int round = 0; round < rounds; ++round)
        ledgers.push_back(back_up_under_faults(
            cluster, writers, place, kFailpoints[round % std::ssize(kFailpoints)], random));
    return ledgers;
}

}  // namespace

void backup_faults(const std::string& binary, const std::string& rounds) {
    const TemporaryDirectory scratch;
    const std::string place = "file://" + scratch.path();
    const std::vector<Ledger> ledgers =
        take_backups(binary, place, rounds.empty() ? 3 : std::stoi(rounds));
    const std::string restore = fmt::format("RESTORE CLUSTER FROM '{}'", place);
    for (const Ledger& ledger : ledgers) {
        const auto alone = start_server({.binary = binary});
        Client client(alone->conninfo());
        client.ask(fmt::format("{} WITH (backup = '{}')", restore, ledger.moment));
        expect_backup(client, ledger);
    }
    Cluster larger(binary, 4);
    Client(larger.conninfo(2)).ask(restore);
    for (int node = 1; node <= larger.size(); ++node) {
        Client client(larger.conninfo(node));
        expect_backup(client, ledgers.back());
    }
    Client client(larger.conninfo(1));
    client.expect_rows("SELECT count(*) FROM aerolith.shards WHERE relation = 'entries'::regclass",
                       "3");
    client.await_rows(
        "SELECT count(DISTINCT node) FROM aerolith.row_places "
        "WHERE relation = 'placed'::regclass",
        "2");
}

}  // namespace aerolith::testing
