#include "ledger.h"

namespace aerolith::testing {
namespace {

constexpr int kKeptEntries = 40;

}  // namespace

void Writers::create_tables(Client& client) {
    client.ask(
        "CREATE TABLE entries (writer int, n int, serial serial, PRIMARY KEY (writer, n)) "
        "WITH (sharding = 'hash', shards = 3)");
    client.ask(
        "CREATE TABLE totals (writer int PRIMARY KEY, n int);"
        "INSERT INTO totals SELECT g, 0 FROM generate_series(0, 9) g");
    client.await_rows("SELECT bool_and(role = 'voter') FROM aerolith.replicas", "t");
}

Writers::Writers(std::vector<std::string> conninfos) : conninfos_(std::move(conninfos)) {
    for (int writer = 0; writer < kCount; ++writer)
        threads_.emplace_back([this, writer](std::stop_token stop) { run(writer, stop); });
}

void Writers::run(int writer, const std::stop_token& stop) {
    std::unique_ptr<Connection> connection;
    for (auto node = static_cast<std::size_t>(writer); !stop.stop_requested(); pace_client()) {
        if (!connection || !connection->alive())
            connection = Connection::open(conninfos_[node++ % conninfos_.size()]);
        if (!connection) continue;
        // It may be repeated, when nobody knows what has become of it.
        const Answer answer = connection->execute(
            fmt::format("INSERT INTO entries (writer, n) VALUES ({0}, {1}) ON CONFLICT DO NOTHING;"
                        "DELETE FROM entries WHERE writer = {0} AND n = {1} - {2};"
                        "UPDATE totals SET n = {1} WHERE writer = {0}",
                        writer, acknowledged_[writer] + 1, kKeptEntries));
        if (answer.ok())
            ++acknowledged_[writer];
        else if (!is_of_failover(answer))
            return fmt::print("writer {}: {}\n", writer, answer.summary());
    }
}

Writers::Steps Writers::acknowledged() const {
    Steps steps;
    std::ranges::copy(acknowledged_, steps.begin());
    return steps;
}

Writers::Steps Writers::await_steps() const {
    const Steps before = acknowledged();
    wait_until([&] { return std::ranges::equal(acknowledged(), before, std::greater()); },
               [] { return "a writer does not get on"; });
    return acknowledged();
}

void Writers::stop() {
    threads_.clear();
}

void expect_ledger(Client& client, const Ledger& ledger) {
    for (int writer = 0; writer < Writers::kCount; ++writer) {
        const int n =
            std::stoi(client.ask(fmt::format("SELECT n FROM totals WHERE writer = {}", writer)));
        expect(n >= ledger.before[writer] && n <= ledger.after[writer] + 1,
               fmt::format("{}: writer {} is at {}, not from {} to {}", ledger.moment, writer, n,
                           ledger.before[writer], ledger.after[writer] + 1));
        client.expect_rows(
            fmt::format("SELECT count(*), min(n), max(n) FROM entries WHERE writer = {}", writer),
            fmt::format("{}|{}|{}", std::min(n, kKeptEntries), std::max(1, n - kKeptEntries + 1),
                        n));
    }
    client.expect_rows("SELECT nextval('entries_serial_seq') > max(serial) FROM entries", "t");
}

}  // namespace aerolith::testing
