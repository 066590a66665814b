// random_cliffs <binary> [first seed] [statements] [scale] [cliffs allowed per 1,000] [cluster]: see README.md.
#include <fmt/format.h>

#include <climits>

#include "application_source.h"
#include "harness/cluster_queries.h"
#include "harness/seed.h"
#include "printed_rows.h"
#include "twins.h"

using namespace aerolith::testing;

namespace {

/// A statement is a cliff if it reads more than this multiple of PostgreSQL's rows, plus the slack.
constexpr long long kCliffFactor = 10, kSlackRows = 200;
/// In a cluster, it is one if it needs more round trips than any plan is deep, plus one for each batch of rows.
constexpr long long kMaxDepth = 12, kRowsPerTrip = 500;

struct Measurement {
    Answer answer;
    long long rows_read = 0;
};

/// Counts the rows and index entries that the scans of one server read.
class ReadCounter {
  public:
    /// `counters` is an expression over the columns `oid` and `is_table`.
    ReadCounter(Connection& connection, std::string_view counters) : connection_(connection) {
        const std::string relations = value_of(
            "SELECT string_agg(format('(%s::oid, %L::bool)', oid, relkind = 'r'), ', ') FROM "
            "pg_class WHERE relnamespace = 'random'::regnamespace AND relkind IN ('r', 'i')");
        value_of(fmt::format(
            "PREPARE rows_read AS SELECT sum({}) FROM (VALUES {}) r (oid, is_table); SELECT 1",
            counters, relations));
    }

    /// Runs the statement and rolls it back.
    Measurement measure(const std::string& sql) {
        const long long before = std::stoll(value_of("BEGIN; EXECUTE rows_read"));
        Measurement result{connection_.execute(sql)};
        if (result.answer.ok())
            result.rows_read = std::stoll(value_of("EXECUTE rows_read")) - before;
        value_of("ROLLBACK; SELECT 1");
        return result;
    }

  private:
    std::string value_of(const std::string& sql) {
        const Answer answer = connection_.execute(sql);
        expect(answer.ok(), sql + ": " + answer.summary());
        return answer.rows.at(0).at(0).value();
    }

    Connection& connection_;
};

/// Returns a node that is outside the group in which tables start, once each of the six is in one group.
int await_gateway(Cluster& cluster) {
    await(cluster, 1,
          "SELECT count(*) = 6 AND count(DISTINCT node) = 6 AND bool_and(role = 'voter') FROM "
          "aerolith.replicas WHERE consensus_group > 1",
          "t");
    return std::stoi(
        scalar(cluster, 1, "SELECT max(node) FROM aerolith.replicas WHERE consensus_group = 3"));
}

/// Returns the fewest round trips of a few runs, or of the first that stays within `limit`. A shard move or the end of a
/// lease can add trips to any run.
long long count_round_trips(Connection& connection, const std::string& sql, long long limit) {
    constexpr std::string_view kLabel = "Round Trips: ";
    long long fewest = LLONG_MAX;
    for (int run = 0; run < 3 && fewest > limit; ++run) {
        const Answer plan = connection.execute("BEGIN; EXPLAIN ANALYZE " + sql);
        expect(plan.ok() && connection.execute("ROLLBACK").ok(), sql + ": " + plan.summary());
        long long trips = 0;
        for (const Answer::Row& line : plan.rows)
            if (line[0]->starts_with(kLabel)) trips = std::stoll(line[0]->substr(kLabel.size()));
        fewest = std::min(fewest, trips);
    }
    return fewest;
}

}  // namespace

int main(int argc, char** argv) {
    const auto argument = [&](int at, unsigned otherwise) {
        return argc > at ? static_cast<unsigned>(std::atoi(argv[at])) : otherwise;
    };
    const unsigned first = argument(2, choose_seed()), count = argument(3, 1000),
                   scale = argument(4, 1), allowed_per_thousand = argument(5, 1);
    fmt::print("{} statements from seed {} on, at scale {}\n", count, first, scale);
    return run_test([&] {
        std::optional<Cluster> cluster;
        if (argc > 6) cluster.emplace(argv[1], 6, std::vector<std::string>{"--timeout-scale=5"});
        Twins twins(cluster ? cluster->conninfo(await_gateway(*cluster)) : argv[1], {});
        // PostgreSQL then analyzes every row, so that its plans do not depend on a random sample.
        expect(twins.theirs().execute("SET default_statistics_target = 400").ok(), "SET failed");
        for (const std::string& sql : application_schema(scale)) twins.set_up(sql);
        for (const char* table : {"users", "orders", "items"})
            expect(!cluster ||
                       twins.ours().execute(fmt::format("ALTER TABLE {} SPLIT INTO 4", table)).ok(),
                   "SPLIT failed");
        // The counters of PostgreSQL's parallel workers arrive only after the transaction.
        twins.set_up(
            "SET max_parallel_workers_per_gather = 0; SET jit = off; SET stats_fetch_consistency = "
            "none");
        ReadCounter ours(twins.ours(),
                         "pg_stat_get_tuples_returned(oid) + CASE WHEN is_table THEN "
                         "pg_stat_get_tuples_fetched(oid) ELSE 0 END");
        ReadCounter theirs(twins.theirs(), "pg_stat_get_xact_tuples_returned(oid)");
        unsigned cliffs = 0;
        long long our_rows = 0, their_rows = 0, all_trips = 0;
        for (unsigned seed = first; seed < first + count; ++seed) {
            Choices choices(seed);
            const std::string sql = application_statement(choices, scale);
            const Measurement expected = theirs.measure(sql), actual = ours.measure(sql);
            expect(expected.answer.ok() && actual.answer.ok() &&
                       actual.answer.rows == expected.answer.rows,
                   fmt::format("seed {}: {}\nours: {}{}\nPostgreSQL: {}{}", seed, sql,
                               actual.answer.summary(), printed_rows(actual.answer),
                               expected.answer.summary(), printed_rows(expected.answer)));
            our_rows += actual.rows_read;
            their_rows += expected.rows_read;
            if (cluster) {
                const long long limit = kMaxDepth + expected.rows_read / kRowsPerTrip;
                const long long trips = count_round_trips(twins.ours(), sql, limit);
                all_trips += trips;
                if (trips <= limit) continue;
                ++cliffs;
                fmt::print("seed {}: {} round trips for {} rows: {}\n", seed, trips,
                           expected.rows_read, sql);
                continue;
            }
            if (actual.rows_read <= kCliffFactor * expected.rows_read + kSlackRows) continue;
            ++cliffs;
            fmt::print("seed {}: {} rows read, PostgreSQL {}: {}\n", seed, actual.rows_read,
                       expected.rows_read, sql);
        }
        fmt::print("{} cliffs in {} statements; {} rows read, PostgreSQL {}\n", cliffs, count,
                   our_rows, their_rows);
        if (cluster) fmt::print("{} round trips\n", all_trips);
        expect(!cluster || all_trips > 0, "the server counted no round trips");
        expect(our_rows > 0, "the server counted no rows");
        expect(cliffs * 1000 <= allowed_per_thousand * count, "too many cliffs");
    });
}
