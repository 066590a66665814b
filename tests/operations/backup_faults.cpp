// Backups of a cluster while clients write, shards split and a node is killed: each restores to what the
// clients' ledger says.
#include <signal.h>

#include <array>
#include <atomic>
#include <random>
#include <thread>

#include "harness/seed.h"
#include "operations.h"

namespace aerolith::testing {
namespace {

constexpr int kWriters = 2;
constexpr int kKeptEntries = 40;

/// Step n adds entry n, deletes an old one and sets the writer's total, which lies in other shards, to n.
class Writer {
  public:
    Writer(const std::string& conninfo, int number)
        : thread_([this, conninfo, number](std::stop_token stop) { run(conninfo, number, stop); }) {
    }

    std::atomic<int> acknowledged{0};

  private:
    void run(const std::string& conninfo, int number, const std::stop_token& stop) {
        std::unique_ptr<Connection> connection;
        while (!stop.stop_requested()) {
            if (!connection || !connection->alive()) connection = Connection::open(conninfo);
            if (!connection) continue;
            // It may be repeated, when nobody knows what has become of it.
            const Answer answer = connection->execute(fmt::format(
                "INSERT INTO entries (writer, n) VALUES ({0}, {1}) ON CONFLICT DO NOTHING;"
                "DELETE FROM entries WHERE writer = {0} AND n = {1} - {2};"
                "UPDATE totals SET n = {1} WHERE writer = {0}",
                number, acknowledged + 1, kKeptEntries));
            if (answer.ok())
                ++acknowledged;
            else if (!is_of_failover(answer))
                return fmt::print("writer {}: {}\n", number, answer.summary());
        }
    }

    std::jthread thread_;
};

struct Ledger {
    std::string backup;
    std::array<int, kWriters> least{}, most{};
};

void expect_ledger(Client& client, const Ledger& ledger) {
    for (int writer = 0; writer < kWriters; ++writer) {
        const int n =
            std::stoi(client.ask(fmt::format("SELECT n FROM totals WHERE writer = {}", writer)));
        expect(n >= ledger.least[writer] && n <= ledger.most[writer],
               fmt::format("{}: writer {} is at {}, not from {} to {}", ledger.backup, writer, n,
                           ledger.least[writer], ledger.most[writer]));
        client.expect_rows(
            fmt::format("SELECT count(*), min(n), max(n) FROM entries WHERE writer = {}", writer),
            fmt::format("{}|{}|{}", std::min(n, kKeptEntries), std::max(1, n - kKeptEntries + 1),
                        n));
    }
    client.expect_rows("SELECT nextval('entries_serial_seq') > max(serial) FROM entries", "t");
    client.expect_rows("SELECT count(*), sum(id), (SELECT count(*) FROM placed) FROM ballast",
                       "20000|200010000|1000");
}

/// The node that is killed has neither clients nor rows that only it has.
Ledger back_up_under_faults(Cluster& cluster, const std::vector<std::unique_ptr<Writer>>& writers,
                            const std::string& place, std::mt19937& random) {
    Client client(cluster.conninfo(1)), other(cluster.conninfo(2));
    const auto try_until_done = [](Client& who, const std::string& sql) {
        Answer answer;
        await_truth([&] { return !is_of_failover(answer = who.connection().execute(sql)); },
                    [&] { return sql + ": " + answer.summary(); });
        return answer;
    };
    if (random() % 2 == 0)
        (void)other.connection().execute("SELECT aerolith.transfer_leadership(3)");
    Ledger ledger;
    for (int i = 0; i < kWriters; ++i) {
        const int before = writers[i]->acknowledged;
        await_truth([&] { return writers[i]->acknowledged > before; },
                    [] { return "a writer does not get on"; });
        ledger.least[i] = writers[i]->acknowledged;
    }
    const std::string sql =
        fmt::format("BACKUP CLUSTER TO '{}' WITH (full = {})", place, random() % 4 == 0);
    other.connection().send(
        fmt::format("ALTER TABLE ballast SPLIT AT VALUES ({})", random() % 20000));
    client.connection().send(sql);
    // It only varies where the backup is when the node goes.
    std::this_thread::sleep_for(std::chrono::milliseconds(random() % 60));
    cluster.signal(3, SIGKILL);
    std::optional<Answer> answer = client.connection().receive(std::chrono::minutes(1));
    expect(answer.has_value(), "the backup does not end");
    if (is_of_failover(*answer)) answer = try_until_done(client, sql);
    expect(answer->ok(), sql + ": " + answer->summary());
    ledger.backup = *answer->rows.at(0).at(0);
    for (int i = 0; i < kWriters; ++i) ledger.most[i] = writers[i]->acknowledged + 1;
    cluster.start(3);
    cluster.wait_until_it_answers(3);
    return ledger;
}

std::vector<Ledger> take_backups(const std::string& binary, const std::string& place, int rounds) {
    const unsigned seed = choose_seed();
    fmt::print("seed {}\n", seed);
    std::mt19937 random(seed);
    Cluster cluster(binary, 3);
    Client client(cluster.conninfo(1));
    for (const char* sql :
         {"CREATE TABLE entries (writer int, n int, serial serial, PRIMARY KEY (writer, n)) "
          "WITH (sharding = 'hash', shards = 3)",
          "CREATE TABLE totals (writer int PRIMARY KEY, n int)",
          "INSERT INTO totals SELECT g, 0 FROM generate_series(0, 9) g",
          "CREATE TABLE ballast (id int PRIMARY KEY, filler text)",
          "INSERT INTO ballast SELECT g, repeat(md5(g::text), 10) FROM generate_series(1, 20000) g",
          "CREATE TABLE placed (id int PRIMARY KEY) WITH (replicas = 2)",
          "INSERT INTO placed SELECT generate_series(1, 1000)"})
        client.ask(sql);
    std::vector<std::unique_ptr<Writer>> writers;
    for (int i = 0; i < kWriters; ++i)
        writers.push_back(std::make_unique<Writer>(cluster.conninfo(1 + i % 2), i));
    std::vector<Ledger> ledgers;
    for (int round = 0; round < rounds; ++round)
        ledgers.push_back(back_up_under_faults(cluster, writers, place, random));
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
        client.ask(fmt::format("{} WITH (backup = '{}')", restore, ledger.backup));
        expect_ledger(client, ledger);
    }
    Cluster larger(binary, 4);
    Client(larger.conninfo(2)).ask(restore);
    for (int node = 1; node <= larger.size(); ++node) {
        Client client(larger.conninfo(node));
        expect_ledger(client, ledgers.back());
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
