// random_sessions <binary> [aerolith|cluster|postgres] [first seed] [seeds] [statements]
// [sessions] [bytes]: see README.md.
#include <fmt/format.h>

#include <atomic>
#include <cstdio>
#include <thread>

#include "harness/cluster_queries.h"
#include "harness/connection.h"
#include "harness/server.h"
#include "statement_source.h"

using namespace aerolith::testing;

namespace {

/// Most statements fail, because other sessions have changed their tables.
constexpr int kMinSucceededPercent = 8;

struct Counts {
    std::atomic<long> succeeded{0}, failed{0};
    std::size_t checks = 0;  ///< of constraints and indexes
};

std::unique_ptr<Connection> open(Server& server) {
    std::string problem;
    auto connection = Connection::open(server.conninfo(), &problem);
    expect(connection != nullptr, problem);
    const Answer answer = connection->execute(
        "SET search_path = random; SET lock_timeout = '1s'; SET client_min_messages = error");
    expect(answer.ok(), answer.summary());
    return connection;
}

/// Its tables have the names of the others' too; what it says that another has changed meanwhile is
/// refused. "": nothing was wrong.
std::string run_session(Connection& connection, unsigned seed, int statements, int failing,
                        Counts& counts) {
    StatementSource source(seed);
    if (failing > 0)
        (void)connection.execute(fmt::format("SELECT aerolith.fail_allocations({})", failing));
    for (int i = 1; i <= statements; ++i) {
        const std::string sql = source.next();
        const Answer answer = connection.execute(sql);
        ++(answer.ok() ? counts.succeeded : counts.failed);
        if (answer.timed_out || answer.sqlstate.starts_with("XX") ||
            answer.sqlstate.starts_with("08"))
            return fmt::format("seed {}, statement {}: {}: {}", seed, i, sql, answer.summary());
    }
    (void)connection.execute("ROLLBACK");
    return {};
}

/// What the constraints and indexes of all tables promise, as queries that count what breaks it.
constexpr const char* kPromises = R"(
SELECT format('%s of %s', c.conname, c.conrelid::regclass), CASE c.contype
  WHEN 'c' THEN format('SELECT count(*) FROM %s WHERE NOT (%s)', c.conrelid::regclass,
                       pg_get_expr(c.conbin, c.conrelid))
  WHEN 'f' THEN format('SELECT count(*) FROM %s f WHERE f.%I IS NOT NULL AND NOT EXISTS '
                       '(SELECT 1 FROM %s p WHERE p.%I = f.%I)', c.conrelid::regclass, a.attname,
                       c.confrelid::regclass, p.attname, a.attname)
  ELSE format('SELECT count(*) - count(DISTINCT %1$I) FROM %2$s WHERE %1$I IS NOT NULL', a.attname,
              c.conrelid::regclass) END
FROM pg_constraint c
LEFT JOIN pg_attribute a ON a.attrelid = c.conrelid AND a.attnum = c.conkey[1]
LEFT JOIN pg_attribute p ON p.attrelid = c.confrelid AND p.attnum = c.confkey[1]
WHERE c.conrelid <> 0 AND c.contype <> 'n' AND c.connamespace = 'random'::regnamespace
UNION ALL
SELECT format('%I of %s', a.attname, a.attrelid::regclass),
       format('SELECT count(*) FROM %s WHERE %I IS NULL', a.attrelid::regclass, a.attname)
FROM pg_attribute a JOIN pg_class t ON t.oid = a.attrelid
WHERE t.relnamespace = 'random'::regnamespace AND t.relkind = 'r' AND a.attnotnull AND a.attnum > 0
  AND NOT a.attisdropped)";

/// Each index, and a query that it can answer.
constexpr const char* kIndexed = R"(
SELECT i.indexrelid::regclass,
       format('SELECT count(%1$I), min(%1$I::text), max(%1$I::text) FROM %2$s WHERE %1$I IS NOT NULL '
              'AND %1$I >= (SELECT min(%1$I) FROM %2$s)', a.attname, i.indrelid::regclass)
FROM pg_index i JOIN pg_class t ON t.oid = i.indrelid
JOIN pg_attribute a ON a.attrelid = i.indrelid AND a.attnum = i.indkey[0]
WHERE t.relnamespace = 'random'::regnamespace AND a.atttypid <> 'bool'::regtype)";

std::string line_of(const std::vector<Answer::Row>& rows) {
    std::string line;
    for (const auto& row : rows)
        for (const auto& value : row) line += value.value_or("NULL") + " ";
    return line;
}

/// How many promises were looked at.
std::size_t check(Server& server) {
    const auto connection = open(server);
    const auto rows = [&](const std::string& sql) {
        Answer answer = connection->execute(sql);
        expect(answer.ok(), sql + ": " + answer.summary());
        return std::move(answer.rows);
    };
    (void)rows("SET enable_indexscan = off; SET lock_timeout = 0");
    const auto promises = rows(kPromises), indexed = rows(kIndexed);
    for (const auto& promise : promises) {
        const std::string broken = line_of(rows(*promise[1]));
        expect(broken == "0 ",
               fmt::format("{} is broken: {}: {}", *promise[0], *promise[1], broken));
    }
    for (const auto& index : indexed) {
        (void)rows("SET enable_indexscan = off; SET enable_seqscan = on");
        const std::string there = line_of(rows(*index[1]));
        (void)rows("SET enable_indexscan = on; SET enable_seqscan = off");
        const std::string found = line_of(rows(*index[1]));
        expect(there == found,
               fmt::format("index {}: {}\nfinds {}\nof    {}", *index[0], *index[1], found, there));
    }
    return promises.size() + indexed.size();
}

void run(Server& server, unsigned seed, int statements, int sessions, int failing, Counts& counts) {
    std::vector<std::string> problems(static_cast<std::size_t>(sessions));
    {
        std::vector<std::jthread> threads;
        for (unsigned i = 0; i < problems.size(); ++i)
            threads.emplace_back([&, i] {
                problems[i] =
                    run_session(*open(server), seed * 100 + i, statements, failing, counts);
            });
    }
    for (const std::string& problem : problems) expect(problem.empty(), problem);
    const std::size_t checks = check(server);
    counts.checks += checks;
    std::printf("seed %u: %d sessions of %d statements, %zu promises hold\n", seed, sessions,
                statements, checks);
}

}  // namespace

int main(int argc, char** argv) {
    auto argument = [&](int at, int otherwise) {
        return argc > at ? std::atoi(argv[at]) : otherwise;
    };
    const std::string kind = argc > 2 ? argv[2] : "aerolith";
    const int first = argument(3, 1), seeds = argument(4, 5), statements = argument(5, 200);
    return run_test([&] {
        const auto server = start_server({.server = kind, .binary = argv[1]});
        Counts counts;
        for (int seed = first; seed < first + seeds; ++seed) {
            std::string problem;
            const auto connection = Connection::open(server->conninfo(), &problem);
            expect(connection != nullptr, problem);
            const Answer made = connection->execute(
                "SET client_min_messages = error; DROP SCHEMA IF EXISTS random CASCADE; CREATE "
                "SCHEMA random");
            expect(made.ok(), made.summary());
            run(*server, static_cast<unsigned>(seed), statements, argument(6, 6), argument(7, 0),
                counts);
        }
        fmt::print("{} statements succeeded, {} failed; {} constraints and indexes checked\n",
                   counts.succeeded.load(), counts.failed.load(), counts.checks);
        expect(100 * counts.succeeded >= kMinSucceededPercent * (counts.succeeded + counts.failed),
               fmt::format("fewer than {} % of the statements succeeded", kMinSucceededPercent));
        expect(counts.checks > 0, "no constraint or index was checked");
    });
}
