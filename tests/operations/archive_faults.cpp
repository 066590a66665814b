// The archive of a cluster while clients write, shards split and whichever node is killed: any moment restores to
// what the clients' ledger says.
#include <signal.h>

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

std::vector<Ledger> archive_under_faults(const std::string& binary, const std::string& place,
                                         int rounds) {
    const unsigned seed = choose_seed();
    fmt::print("seed {}\n", seed);
    std::mt19937 random(seed);
    Cluster cluster(binary, 3,
                    {"-c", "aerolith.backup_to=" + place, "-c", "aerolith.archive_interval=300"});
    Client first(cluster.conninfo(1));
    await_truth(
        [&] {
            return !first.connection()
                        .execute(fmt::format("SHOW BACKUPS IN '{}'", place))
                        .rows.empty();
        },
        [] { return "no backup is taken"; });
    Writers::create_tables(first);
    const Writers writers({cluster.conninfo(1), cluster.conninfo(2), cluster.conninfo(3)});
    std::vector<Ledger> ledgers;
    for (int round = 0; round < rounds; ++round) {
        const int leader = cluster.await_leader(1);
        const int victim = round % 3 == 2 ? leader % 3 + 1 : leader;
        Client client(cluster.conninfo(victim % 3 + 1)), other(cluster.conninfo(victim % 3 + 1));
        other.connection().send(
            random() % 3 == 0
                ? fmt::format("BACKUP CLUSTER TO '{}'", place)
                : fmt::format("ALTER TABLE totals SPLIT AT VALUES ({})", random() % 10));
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

}  // namespace aerolith::testing
