// cluster_alterations <binary> [rounds] [seed]: see README.md.
#include <fmt/format.h>

#include <csignal>
#include <cstdio>
#include <random>

#include "harness/busy_client.h"
#include "harness/cluster_queries.h"
#include "harness/connection.h"
#include "harness/failpoint.h"
#include "harness/seed.h"

using namespace aerolith::testing;

namespace {

constexpr int kNodes = 3;
constexpr int kRows = 20'000;

/// Does the same to the table that is altered and to another one, which is not. Each writer has its
/// own range of ids: a row that another one added between the two statements would get only one.
class Writer final : public BusyClient {
  public:
    Writer(unsigned seed, int node) : BusyClient(seed), first_id_((node - 1) * kIds) {}
    ~Writer() override { stop(); }

  private:
    static constexpr int kIds = 2 * kRows / kNodes, kUpdatedIds = 10;
    const int first_id_;

    int any_id() { return first_id_ + below(kIds - kUpdatedIds); }

    std::string change() {
        const int id = any_id(), n = below(500), u = below(1'000'000'000);
        switch (below(7)) {
            case 0:
                return fmt::format("INSERT INTO $ (id, u, n) VALUES ({}, {}, {})", id, u, n);
            case 1:
                return fmt::format("UPDATE $ SET n = {} WHERE id = {}", n, id);
            case 2:
                return fmt::format("UPDATE $ SET id = {} WHERE id = {}", any_id(), id);
            case 3:
                return fmt::format("UPDATE $ SET u = {} WHERE id = {}", u, id);
            case 4:
                return fmt::format("DELETE FROM $ WHERE id = {}", id);
            case 5:  // another row gets what this one had
                return fmt::format(
                    "DELETE FROM $ WHERE id = {0}; INSERT INTO $ (id, u, n) VALUES ({0}, {1}, {2})",
                    id, u, n);
            default:
                return fmt::format("UPDATE $ SET n = {} WHERE id BETWEEN {} AND {}", n, id,
                                   id + kUpdatedIds - 1);
        }
    }

    std::string act(Connection& connection) override {
        const std::string both = change();
        std::string sql = "BEGIN; ";
        for (const char* table : {"mirror", "t"}) {
            for (const char c : both) {
                if (c == '$')
                    sql += table;
                else
                    sql += c;
            }
            sql += "; ";
        }
        const Answer answer = connection.execute(sql + (below(10) ? "COMMIT" : "ROLLBACK"));
        if (answer.ok()) count();
        if (answer.ok()) return {};
        (void)connection.execute("ROLLBACK");
        const bool is_expected = answer.sqlstate == "23505" || is_of_failover(answer);
        return is_expected ? "" : sql + ": " + answer.summary();
    }
};

/// Sees both tables alike, whenever it looks.
class Reader final : public BusyClient {
  public:
    explicit Reader(unsigned seed) : BusyClient(seed) {}
    ~Reader() override { stop(); }

  private:
    std::string act(Connection& connection) override {
        const bool by_index = below(2) != 0;
        const std::string query =
            "SELECT count(*), sum(id::bigint), sum(u::bigint), sum(id::bigint * n::bigint) FROM {}"
            " WHERE u >= 0";
        Answer answers[2];
        Answer begun = connection.execute(
            fmt::format("BEGIN ISOLATION LEVEL REPEATABLE READ; SET LOCAL enable_seqscan = {}",
                        by_index ? "off" : "on"));
        if (begun.ok()) {
            // The snapshot is older than what is altered behind the first of the two.
            const bool first = below(2) != 0;
            answers[first] =
                connection.execute(fmt::format(fmt::runtime(query), first ? "t" : "mirror"));
            answers[!first] =
                connection.execute(fmt::format(fmt::runtime(query), first ? "mirror" : "t"));
        }
        (void)connection.execute("ROLLBACK");
        for (const Answer& answer :
             {std::cref(begun), std::cref(answers[0]), std::cref(answers[1])}) {
            if (!answer.ok()) return is_of_failover(answer) ? "" : answer.summary();
        }
        if (answers[0].rows != answers[1].rows)
            return fmt::format("{} rows with sums {}, {} and {} instead of {} with {}, {} and {}",
                               *answers[1].rows[0][0], *answers[1].rows[0][1],
                               *answers[1].rows[0][2], *answers[1].rows[0][3],
                               *answers[0].rows[0][0], *answers[0].rows[0][1],
                               *answers[0].rows[0][2], *answers[0].rows[0][3]);
        count();
        return {};
    }
};

/// One after the other, and round again: every way in which rows are written anew.
constexpr const char* kAlterations[] = {
    "ALTER TABLE t ALTER n TYPE text",
    "ALTER TABLE t DROP CONSTRAINT t_pkey",
    "ALTER TABLE t ALTER n TYPE int USING n::int, ADD r float DEFAULT random()",
    "ALTER TABLE t ADD PRIMARY KEY (id)",
    "ALTER TABLE t ALTER id TYPE numeric, DROP r",
    "ALTER TABLE t DROP CONSTRAINT t_pkey, ADD PRIMARY KEY (u, id)",
    "ALTER TABLE t ALTER id TYPE int",
    "ALTER TABLE t DROP CONSTRAINT t_pkey, ADD PRIMARY KEY (id)",
};

std::unique_ptr<Connection> open(Cluster& cluster, int node) {
    auto connection = Connection::open(cluster.conninfo(node));
    expect(connection != nullptr, "a node does not answer");
    const Answer set = connection->execute("SET aerolith.min_online_alter_size = 0");
    expect(set.ok(), set.summary());
    return connection;
}

/// The table is either as it was, or altered; both go on.
bool alter(Cluster& cluster, int node, const std::string& sql, int killed) {
    auto connection = open(cluster, node);
    std::optional<Answer> answer;
    if (killed != 0) {
        const Failpoint pause(cluster.data(node), "table_copy.batch_written");
        connection->send(sql);
        answer = pause.wait_until_reached_or_finished(*connection);  // a deadlock may abort it
        expect(!answer || !answer->ok(), sql + " did not copy the table online");
        cluster.signal(killed, SIGKILL);
    } else {
        connection->send(sql);
    }
    if (!answer) answer = connection->receive();
    if (killed != 0) {
        cluster.start(killed);
        cluster.wait_until_it_answers(killed);
    }
    expect(answer.has_value(), sql + " does not end");
    expect(answer->ok() || is_of_failover(*answer), sql + ": " + answer->summary());
    await(cluster, node,
          "SELECT count(*) FROM aerolith.jobs WHERE kind = 'table rewrite' AND finished IS NULL",
          "0");
    return answer->ok();
}

void run(const std::string& binary, int rounds, unsigned seed) {
    Cluster cluster(binary, kNodes, {"--failpoints"});
    for (const char* table : {"mirror", "t"})
        (void)scalar(cluster, 1,
                     fmt::format("CREATE TABLE {0} (id int PRIMARY KEY, u int UNIQUE, n int); "
                                 "INSERT INTO {0} SELECT 2 * g, 2 * g, g % 500 FROM "
                                 "generate_series(1, {1}) g; ANALYZE {0}",
                                 table, kRows));
    std::vector<std::unique_ptr<BusyClient>> clients;
    for (int node = 1; node <= kNodes; ++node) {
        clients.push_back(std::make_unique<Writer>(seed + static_cast<unsigned>(node), node));
        clients.back()->start(cluster, node);
    }
    clients.push_back(std::make_unique<Reader>(seed));
    clients.back()->start(cluster, kNodes);
    std::size_t next = 0;
    int altered = 0;
    for (int round = 0; round < rounds; ++round) {
        for (std::size_t i = 0; i < std::size(kAlterations); ++i, ++altered) {
            const int node = altered % kNodes + 1;
            // The leader, or the node that alters the table.
            const int killed = round == 0 || i % 2 == 0 ? 0
                               : i % 4 == 1             ? cluster.await_leader(1)
                                                        : node;
            const std::string state =
                "SELECT atttypid::text || relfilenode::text FROM pg_attribute"
                " JOIN pg_class c ON c.oid = attrelid"
                " WHERE attname = 'n' AND relname = 't'";
            const std::string before = scalar(cluster, node, state);
            if (alter(cluster, i % 4 == 1 ? killed % kNodes + 1 : node, kAlterations[next],
                      killed) ||
                scalar(cluster, node, state) != before)
                next = (next + 1) % std::size(kAlterations);
            await(cluster, node, "SELECT relrewrite FROM pg_class WHERE relname = 't'", "0");
        }
    }
    int changed = 0;
    for (auto& client : clients) {
        const int done = client->stop();
        if (client != clients.back()) changed += done;
        expect(client->failure().empty(), client->failure());
    }
    expect(scalar(cluster, 1,
                  "SELECT count(*) > 0 FROM aerolith.jobs WHERE kind = 'table rewrite' AND state = "
                  "'done'") == "t",
           "the table was locked all the time");
    const std::string rows = scalar(cluster, 1, "SELECT count(*) FROM mirror");
    for (int node = 1; node <= kNodes; ++node) {
        const std::string same = scalar(cluster, node,
                                        "SELECT count(*) FROM (SELECT id::int, u, n::int FROM t "
                                        "INTERSECT ALL SELECT id, u, n FROM mirror) a");
        expect(same == rows && scalar(cluster, node, "SELECT count(*) FROM t") == rows,
               fmt::format("{} rows of {} are as they should be", same, rows));
    }
    std::printf("%d alterations under %d changes, seen alike %d times\n", altered, changed,
                clients.back()->stop());
}

}  // namespace

int main(int argc, char** argv) {
    const int rounds = argc > 2 ? std::atoi(argv[2]) : 3;
    const unsigned seed = choose_seed(argc > 3 ? argv[3] : nullptr);
    std::printf("seed %u\n", seed);
    return run_test([&] { run(argv[1], rounds, seed); });
}
