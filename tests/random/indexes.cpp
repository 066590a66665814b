// random_indexes <binary> [aerolith|cluster|postgres] [first seed] [seeds] [statements]: see
// README.md.
#include <fmt/format.h>

#include <algorithm>
#include <atomic>
#include <cstdio>
#include <thread>

#include "comparison_counts.h"
#include "harness/cluster_queries.h"
#include "harness/connection.h"
#include "harness/server.h"
#include "index_source.h"

using namespace aerolith::testing;

namespace {

constexpr int kMinComparedPercent = 80;

constexpr unsigned kSessions = 3;

std::unique_ptr<Connection> open(Server& server) {
    std::string problem;
    auto connection = Connection::open(server.conninfo(), &problem);
    expect(connection != nullptr, problem);
    const Answer answer = connection->execute(
        "SET client_min_messages = error; SET enable_seqscan = off; SET deadlock_timeout = '20ms';"
        "SET gin_pending_list_limit = '64kB'; SET maintenance_work_mem = '1MB'");
    expect(answer.ok(), answer.summary());
    return connection;
}

struct Counts : ComparisonCounts {
    std::atomic<int> by_index{0}, with_rows{0};
};

/// Sessions get in each other's way, and rows in that of rows.
bool is_expected(const Answer& answer) {
    for (std::string_view state : {"40001", "40P01", "25P02", "25P01", "25001", "3B001", "23505",
                                   "21000", "42P07", "42704", "42P01"})
        if (answer.sqlstate == state) return true;
    return answer.ok();
}

/// Both in one statement, which has one snapshot whatever the others do. "": they agree.
std::string compare(Connection& connection, const IndexSource::Search& search, Counts& counts) {
    auto rows = [&](const std::string& condition) {
        return fmt::format(
            "(SELECT string_agg(id::text, ' ') FROM (SELECT id FROM {} WHERE {} ORDER BY {}) "
            "found)",
            search.from, condition, search.order);
    };
    const std::string sql = fmt::format("SELECT {}, {}", rows(search.condition),
                                        rows("coalesce(" + search.condition + ", false)"));
    const Answer answer = connection.execute(sql);
    counts.skipped += !answer.ok();
    if (!answer.ok()) return is_expected(answer) ? "" : sql + ": " + answer.summary();
    const auto& row = answer.rows.at(0);
    if (row[0] != row[1])
        return fmt::format("{}\nwith the index: {}\nwithout:        {}", sql, row[0].value_or(""),
                           row[1].value_or(""));
    ++counts.compared;
    counts.with_rows += row[0].has_value();
    const Answer plan = connection.execute(
        fmt::format("EXPLAIN SELECT FROM {} WHERE {}", search.from, search.condition));
    if (!is_expected(plan)) return "EXPLAIN of " + sql + ": " + plan.summary();
    counts.by_index += std::ranges::any_of(
        plan.rows, [](const auto& line) { return line[0]->find(" terms_") != std::string::npos; });
    return {};
}

std::string run_session(Connection& connection, unsigned seed, int statements,
                        const IndexSource::Table& table, Counts& counts) {
    Choices choices(seed);
    IndexSource source(choices, table);
    for (int i = 1; i <= statements; ++i) {
        std::string problem;
        if (choices.happens(60)) {
            problem = compare(connection, source.search(), counts);
        } else {
            const std::string sql = source.change();
            const Answer answer = connection.execute(sql);
            if (!is_expected(answer)) problem = sql + ": " + answer.summary();
            if (!answer.ok()) (void)connection.execute("ROLLBACK");
        }
        if (!problem.empty()) return fmt::format("seed {}, statement {}: {}", seed, i, problem);
    }
    const Answer committed = connection.execute("COMMIT");
    return is_expected(committed) ? "" : "COMMIT: " + committed.summary();
}

void run(Server& server, unsigned seed, int statements, bool is_ours, Counts& counts) {
    const IndexSource::Table table = IndexSource::table(seed, is_ours);
    Choices choices(seed);
    const auto connection = open(server);
    for (const std::string& sql : IndexSource(choices, table).set_up()) {
        const Answer answer = connection->execute(sql);
        expect(answer.ok(), sql + ": " + answer.summary());
    }
    std::vector<std::string> problems(kSessions);
    {
        std::vector<std::jthread> threads;
        for (unsigned i = 0; i < kSessions; ++i)
            threads.emplace_back([&, i] {
                problems[i] = run_session(*open(server), seed * 100 + i, statements, table, counts);
            });
    }
    for (const std::string& problem : problems) expect(problem.empty(), problem);
}

}  // namespace

int main(int argc, char** argv) {
    auto argument = [&](int at, int otherwise) {
        return argc > at ? std::atoi(argv[at]) : otherwise;
    };
    const std::string kind = argc > 2 ? argv[2] : "aerolith";
    const int first = argument(3, 1), seeds = argument(4, 6), statements = argument(5, 100);
    return run_test([&] {
        const auto server = start_server({.server = kind, .binary = argv[1]});
        Counts counts;
        for (int seed = first; seed < first + seeds; ++seed)
            run(*server, static_cast<unsigned>(seed), statements, kind != "postgres", counts);
        std::printf("%d searches, %d by an inverted index, %d with rows: the same answers\n",
                    counts.compared.load(), counts.by_index.load(), counts.with_rows.load());
        counts.report(kMinComparedPercent);
        expect(counts.by_index > 0, "no index was used");
    });
}
