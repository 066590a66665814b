#include "twins.h"

#include <fmt/format.h>

#include <algorithm>
#include <cstdio>
#include <regex>

#include "harness/cluster_queries.h"
#include "harness/seed.h"
#include "printed_rows.h"

namespace aerolith::testing {
namespace {

constexpr std::chrono::seconds kFirstTimeout{3}, kRetryTimeout{60};

bool is_timeout(const Answer& answer) {
    return answer.sqlstate == "57014";
}

/// Runs a statement that must succeed. On a stalled machine even these can hit statement_timeout.
void execute_control(Connection& connection, const std::string& sql) {
    Answer answer = connection.execute(sql);
    if (is_timeout(answer)) answer = connection.execute("ROLLBACK; " + sql);
    expect(answer.ok(), sql + ": " + answer.summary());
}

void set_timeout(Connection& connection, std::chrono::seconds timeout) {
    execute_control(connection, fmt::format("SET statement_timeout = '{}s'", timeout.count()));
}

/// The rows in no order, or the error.
std::string printed(const Answer& answer) {
    if (!answer.ok()) return answer.summary();
    return fmt::format("{} rows{}", answer.rows.size(), printed_rows(answer));
}

Answer without_trailing_zeros(Answer answer) {
    for (Answer::Row& row : answer.rows) {
        for (std::size_t i = 0; i < row.size(); ++i) {
            if (answer.types[i] != 'R' || !row[i] || row[i]->find('.') == std::string::npos)
                continue;
            row[i]->erase(row[i]->find_last_not_of('0') + 1);
            if (row[i]->ends_with('.')) row[i]->pop_back();
        }
    }
    return answer;
}

/// What says nothing about the other server: there is no plan for it, or no proper error, or the result is an
/// infinite interval, which PostgreSQL 15 lacks.
bool is_no_answer(const Answer& answer) {
    return answer.sqlstate == "0A000" || answer.sqlstate == "XX000" ||
           answer.message == "cannot subtract infinite timestamps";
}

/// Returns whether the statement uses something whose result has changed between PostgreSQL 15 and 18.
bool has_changed_since_15(const std::string& sql, const Answer& ours, const Answer& theirs) {
    const auto has = [&](const char* pattern) {
        return std::regex_search(sql, std::regex(pattern, std::regex::icase));
    };
    return has("\"(pow|power|numeric_power)\"|to_number.*V9") || (has(" \\^ ") && has("numeric")) ||
           (has("infinity") && has("\"(age|date_trunc|in_range|interval_mul|mul_d_interval)\"|"
                                   "interval.* [*] | [*] .*interval")) ||
           (has("quarter") && has("interval")) || (has("width_bucket") && has("e[+]?308")) ||
           theirs.message.starts_with("cannot cast jsonb null") ||
           ours.message == "null value not allowed for object key";
}

/// PostgreSQL words this error differently if its planner meets the modifier first.
bool is_same_typmod_error(const Answer& ours, const Answer& theirs) {
    return ours.message.starts_with("unrecognized interval typmod") &&
           theirs.message.starts_with("invalid INTERVAL typmod");
}

std::unique_ptr<Connection> open(Server& server) {
    std::string problem;
    auto connection = Connection::open(server.conninfo(), &problem);
    expect(connection != nullptr, problem);
    (void)connection->execute("DROP SCHEMA IF EXISTS random CASCADE");
    (void)connection->execute("CREATE SCHEMA random");
    (void)connection->execute("SET search_path = random");
    (void)connection->execute("SET TimeZone = 'UTC'");
    return connection;
}

Answer try_out(Connection& connection, const std::string& sql) {
    const auto has = [&](std::string_view word) { return sql.find(word) != std::string::npos; };
    const bool defines = has("CREATE FUNCTION"), merges = !defines && has("MERGE");
    const bool changes = defines || merges || has("UPDATE") || has("DELETE");
    if (changes) execute_control(connection, "BEGIN");
    Answer answer = connection.execute(sql);
    // It has no RETURNING.
    if (merges && answer.ok())
        answer = connection.execute("SELECT * FROM p UNION ALL SELECT * FROM q");
    if (changes && connection.alive()) execute_control(connection, "ROLLBACK");
    return answer;
}

}  // namespace

Twins::Twins(const std::string& ours, const std::vector<std::string>& options) {
    const bool runs = ours.find('=') != std::string::npos;
    our_server_ =
        start_server(runs ? ServerChoice{.server = ours}
                          : ServerChoice{.server = "aerolith", .binary = ours, .options = options});
    their_server_ = start_server({.server = "postgres"});
    ours_ = open(*our_server_);
    theirs_ = open(*their_server_);
}

void Twins::set_up(const std::string& sql) {
    for (Connection* connection : {ours_.get(), theirs_.get()}) {
        const Answer answer = connection->execute(sql);
        expect(answer.ok(), sql + ": " + answer.summary());
    }
}

Twins::Comparison Twins::compare(const std::string& sql, bool retries) {
    auto ask = [&](Connection& connection) {
        Answer answer = try_out(connection, sql);
        return ignores_zeros_ ? without_trailing_zeros(std::move(answer)) : answer;
    };
    const Answer theirs = ask(*theirs_);
    expect(theirs_->alive(), "PostgreSQL ended, or did not answer: " + sql);
    if (is_timeout(theirs)) return {Verdict::kSkipped};
    Answer ours = ask(*ours_);
    expect(!ours.timed_out, "the server ignored statement_timeout: " + sql);
    if (retries && is_timeout(ours) && !is_no_answer(theirs)) {
        fmt::print("retrying with a timeout of {} s: {}\n", kRetryTimeout.count(), sql);
        set_timeout(*ours_, kRetryTimeout);
        ours = ask(*ours_);
        if (ours_->alive()) set_timeout(*ours_, kFirstTimeout);
    }
    if (!ours_->alive())
        throw std::runtime_error("the server ended, or did not answer: " + sql +
                                 our_server_->log_tail());
    // An internal error is a fault of ours unless PostgreSQL raises it with the same message.
    if (!ours.sqlstate.starts_with("XX") || ours.summary() == theirs.summary() ||
        is_same_typmod_error(ours, theirs)) {
        if (!ours.ok() && ours.sqlstate == theirs.sqlstate) return {Verdict::kSameError};
        if (is_no_answer(theirs)) return {Verdict::kSkipped};
        if (ours.ok() && printed(ours) == printed(theirs)) return {Verdict::kSameResult};
        if (theirs_->major_version() < 18 && !is_timeout(ours) &&
            has_changed_since_15(sql, ours, theirs))
            return {Verdict::kSkipped};
    }
    return {is_timeout(ours) ? Verdict::kTimedOut : Verdict::kDifferent,
            fmt::format("{}\nours: {}\nPostgreSQL: {}\n", sql, printed(ours), printed(theirs))};
}

std::string Twins::find_differences(const Source& source, unsigned first_seed, unsigned statements,
                                    unsigned wanted) {
    auto differs = [&](const Choices::Record& record) {
        Choices choices(record);
        const Comparison comparison = compare(source(choices), false);
        return comparison.verdict == Verdict::kDifferent ? comparison.report : std::string();
    };
    set_timeout(*ours_, kFirstTimeout);
    set_timeout(*theirs_, kFirstTimeout);
    std::string found;
    for (unsigned seed = first_seed; seed < first_seed + statements && wanted > 0; ++seed) {
        Choices choices(seed);
        const auto [verdict, first] = compare(source(choices), true);
        counts_.compared += verdict == Verdict::kSameResult;
        counts_.failed_on_both += verdict == Verdict::kSameError;
        counts_.skipped += verdict == Verdict::kSkipped;
        if (first.empty()) continue;
        std::string shrunk;
        if (verdict == Verdict::kDifferent)  // shrinking a timeout would take a minute per step
            shrunk = differs(shrink(choices.taken(), [&](const Choices::Record& simpler) {
                return !differs(simpler).empty();
            }));
        found += fmt::format("seed {}: {}\n", seed, shrunk.empty() ? first : shrunk);
        --wanted;
    }
    return found;
}

int run_twins(int argc, char** argv, unsigned statements, int min_compared_percent,
              const std::function<Twins::Source(Twins&)>& prepare) {
    auto argument = [&](int at, unsigned otherwise) {
        return argc > at ? static_cast<unsigned>(std::atoi(argv[at])) : otherwise;
    };
    const unsigned first = argument(2, choose_seed()), count = argument(3, statements),
                   wanted = argument(4, 1);
    std::printf("%u statements from seed %u on\n", count, first);
    std::fflush(stdout);
    return run_test([&] {
        Twins twins(argv[1], std::vector<std::string>(first % 2, "--tiny-segments"));
        const std::string found = twins.find_differences(prepare(twins), first, count, wanted);
        expect(found.empty(), found);
        twins.counts().report(min_compared_percent);
    });
}

}  // namespace aerolith::testing
