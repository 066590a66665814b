// random_statements <binary> [first seed] [seeds] [statements]: see README.md.
#include <fmt/format.h>

#include <algorithm>
#include <cstdio>

#include "comparison_counts.h"
#include "harness/cluster_queries.h"
#include "harness/connection.h"
#include "harness/server.h"
#include "printed_rows.h"
#include "statement_source.h"

using namespace aerolith::testing;

namespace {

constexpr int kMinComparedPercent = 60;

/// The rows in no order, or what else was answered.
std::string printed(const Answer& answer) {
    if (!answer.ok()) return answer.summary();
    return answer.tag + printed_rows(answer);
}

/// Of several faults either may be found first.
bool same(const Answer& ours, const Answer& theirs) {
    if (ours.timed_out || theirs.timed_out || ours.ok() != theirs.ok()) return false;
    if (!ours.ok()) return !ours.sqlstate.starts_with("XX") && !ours.sqlstate.starts_with("08");
    return printed(ours) == printed(theirs);
}

class Comparison {
  public:
    Comparison(Server& ours, Server& theirs) : ours_(open(ours)), theirs_(open(theirs)) {}

    void run(unsigned seed, int statements) {
        for (Connection* connection : {ours_.get(), theirs_.get()}) {
            (void)connection->execute("ROLLBACK");
            (void)connection->execute("DROP SCHEMA IF EXISTS random CASCADE");
            expect(connection->execute("CREATE SCHEMA random").ok(), "there is no schema");
            (void)connection->execute("SET search_path = random");
        }
        StatementSource source(seed);
        for (int i = 1; i <= statements; ++i) {
            if (!compare(source.next(), seed, i)) source.note_failure();
            if (i % 25 > 0) continue;
            for (const std::string& table : source.tables())
                compare("SELECT * FROM " + table, seed, i);
        }
    }

    const ComparisonCounts& counts() const { return counts_; }

  private:
    static std::unique_ptr<Connection> open(Server& server) {
        std::string problem;
        auto connection = Connection::open(server.conninfo(), &problem);
        expect(connection != nullptr, problem);
        return connection;
    }

    /// Returns whether the statement succeeded. Throws if the servers disagree.
    bool compare(const std::string& sql, unsigned seed, int number) {
        const Answer ours = ours_->execute(sql), theirs = theirs_->execute(sql);
        expect(same(ours, theirs),
               fmt::format("seed {}, statement {}: {}\nours: {}\nPostgreSQL: {}", seed, number, sql,
                           printed(ours), printed(theirs)));
        ++(ours.ok() ? counts_.compared : counts_.failed_on_both);
        return ours.ok();
    }

    std::unique_ptr<Connection> ours_, theirs_;
    ComparisonCounts counts_;
};

}  // namespace

int main(int argc, char** argv) {
    auto argument = [&](int at, int otherwise) {
        return argc > at ? std::atoi(argv[at]) : otherwise;
    };
    const int first = argument(2, 1), seeds = argument(3, 20), statements = argument(4, 300);
    return run_test([&] {
        const auto ours = start_server({.server = "aerolith", .binary = argv[1]});
        const auto theirs = start_server({.server = "postgres"});
        Comparison comparison(*ours, *theirs);
        for (int seed = first; seed < first + seeds; ++seed)
            comparison.run(static_cast<unsigned>(seed), statements);
        comparison.counts().report(kMinComparedPercent);
    });
}
