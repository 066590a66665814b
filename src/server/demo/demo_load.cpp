#include "server/demo/demo_load.h"

#include <random>

#include "server/cluster/node_client.h"
#include "server/report.h"

namespace aerolith {

namespace {

constexpr unsigned kLoadClientsPerNode = 2;
constexpr int kLoadAccounts = 10'000, kLoadKeptTransfers = 100'000;

/// The tables have several shards, so that the console's heat map shows how the load is spread.
Status create_load_tables(NodeClient& client) {
    if (!TRY(client.query("SELECT WHERE to_regclass('demo.transfer') IS NOT NULL")).empty())
        return {};
    TRY(client.query(fmt::format(R"(DO $$ BEGIN
    CREATE SCHEMA IF NOT EXISTS demo;
    CREATE TABLE demo.account (id int PRIMARY KEY, branch int NOT NULL, balance bigint NOT NULL);
    INSERT INTO demo.account SELECT i, i % 20, 1000 FROM generate_series(1, {}) AS i;
    CREATE TABLE demo.transfer (id int PRIMARY KEY, payer int, payee int, amount int, at timestamptz);
    ALTER TABLE demo.account SPLIT AT VALUES (1250), (2500), (3750), (5000), (6250), (7500), (8750);
    ALTER TABLE demo.transfer SPLIT AT VALUES (25000), (50000), (75000);
END $$)",
                                 kLoadAccounts)));
    return {};
}

/// Runs one transaction: half are lookups, one in a hundred is a report, and the others are transfers.
Status run_load_transaction(NodeClient& client, std::mt19937& random) {
    const auto between = [&](int min, int max) {
        return std::uniform_int_distribution(min, max)(random);
    };
    const int kind = between(1, 100), first = between(1, kLoadAccounts - 1);
    const std::string low = std::to_string(first);
    if (kind == 1) {
        TRY(client.query(
            "SELECT branch, sum(balance) FROM demo.account GROUP BY branch ORDER BY 2 DESC"));
        return {};
    }
    if (kind > 50) {
        TRY(client.query("SELECT balance FROM demo.account WHERE id = $1", {low}));
        return {};
    }
    // The lower account is always locked first, so transfers cannot deadlock.
    const std::string high = std::to_string(between(first + 1, kLoadAccounts)),
                      amount = std::to_string(between(-50, 50));
    TRY(client.query("BEGIN"));
    TRY(client.query("UPDATE demo.account SET balance = balance - $1 WHERE id = $2",
                     {amount, low}));
    TRY(client.query("UPDATE demo.account SET balance = balance + $1 WHERE id = $2",
                     {amount, high}));
    TRY(client.query(
        "INSERT INTO demo.transfer VALUES ($1, $2, $3, $4, now()) ON CONFLICT (id) DO UPDATE SET "
        "payer = excluded.payer, payee = excluded.payee, amount = excluded.amount, at = "
        "excluded.at",
        {std::to_string(between(1, kLoadKeptTransfers)), low, high, amount}));
    TRY(client.query("COMMIT"));
    return {};
}

}  // namespace

DemoLoad::DemoLoad(const DemoCluster& cluster) : cluster_(cluster) {
    for (const DemoNode& node : cluster.nodes)
        for (unsigned i = 0; i < kLoadClientsPerNode; ++i)
            clients_.emplace_back(
                [this, &node, seed = std::random_device()()] { run_client(node, seed); });
}

void DemoLoad::run_client(const DemoNode& node, unsigned seed) {
    using Steady = std::chrono::steady_clock;
    const auto interval = std::chrono::nanoseconds(std::chrono::seconds(1)) *
                          std::ssize(cluster_.nodes) * kLoadClientsPerNode / cluster_.load_rate;
    const auto pause_until = [&](Steady::time_point end) {
        while (!is_stopped_ && Steady::now() < end)
            std::this_thread::sleep_until(
                std::min(end, Steady::now() + std::chrono::milliseconds(100)));
    };
    std::mt19937 random(seed);
    const auto run_session = [&]() -> Status {
        NodeClient client = TRY(NodeClient::connect({.host = cluster_.socket_directory,
                                                     .port = node.port,
                                                     .user = "postgres",
                                                     .application = "demo load",
                                                     .prints_notices = false}));
        TRY(client.query("SET statement_timeout = '20s'"));
        if (!has_tables_) {
            TRY(client.query("SELECT pg_advisory_lock(hashtext('demo load'))"));
            TRY(create_load_tables(client));
            TRY(client.query("SELECT pg_advisory_unlock_all()"));
            has_tables_ = true;
        }
        while (!is_stopped_) {
            const Steady::time_point next = Steady::now() + interval;
            TRY(run_load_transaction(client, random));
            pause_until(next);
        }
        return {};
    };
    while (!is_stopped_) {
        if (const Status ran = run_session(); !ran.ok()) report_once(ran.error());
        pause_until(Steady::now() + std::chrono::milliseconds(500));
    }
}

void DemoLoad::report_once(const Error& failure) {
    // These classes cover lost connections, conflicts, timeouts and shutdowns.
    for (const char* expected : {"08", "40", "57"})
        if (failure.diagnostic().custom_code.starts_with(expected)) return;
    if (failure.diagnostic().custom_code.empty() || is_stopped_ || has_reported_.exchange(true))
        return;
    report_failure(error(failure.state(), "a client of --load failed, and will try again: {}",
                         failure.message()));
}

}  // namespace aerolith
