#include "twins.h"

#include <fmt/format.h>

#include <algorithm>
#include <cstdio>

#include "harness/cluster_queries.h"
#include "harness/seed.h"
#include "printed_rows.h"

namespace aerolith::testing {
namespace {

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

/// What says nothing about the other server: there is no plan for it, or no proper error.
bool is_no_answer(const Answer& answer) {
    return answer.sqlstate == "0A000" || answer.sqlstate == "XX000";
}

std::unique_ptr<Connection> open(Server& server) {
    std::string problem;
    auto connection = Connection::open(server.conninfo(), &problem);
    expect(connection != nullptr, problem);
    (void)connection->execute("DROP SCHEMA IF EXISTS random CASCADE");
    (void)connection->execute("CREATE SCHEMA random");
    (void)connection->execute("SET search_path = random");
    (void)connection->execute("SET TimeZone = 'UTC'");
    (void)connection->execute("SET statement_timeout = '3s'");
    return connection;
}

Answer try_out(Connection& connection, const std::string& sql) {
    const auto has = [&](std::string_view word) { return sql.find(word) != std::string::npos; };
    const bool defines = has("CREATE FUNCTION"), merges = !defines && has("MERGE");
    const bool changes = defines || merges || has("UPDATE") || has("DELETE");
    if (!changes) return connection.execute(sql);
    (void)connection.execute("BEGIN");
    Answer answer = connection.execute(sql);
    // It has no RETURNING.
    if (merges && answer.ok())
        answer = connection.execute("SELECT * FROM p UNION ALL SELECT * FROM q");
    (void)connection.execute("ROLLBACK");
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

std::string Twins::difference(const std::string& sql) {
    auto ask = [&](Connection& connection) {
        Answer answer = try_out(connection, sql);
        return ignores_zeros_ ? without_trailing_zeros(std::move(answer)) : answer;
    };
    const Answer theirs = ask(*theirs_);
    if (theirs.sqlstate == "57014") return {};
    const Answer ours = ask(*ours_);
    expect(ours_->alive(), "the server ended, or did not answer: " + sql + our_server_->log_tail());
    if (ours.sqlstate == "57014" || (is_no_answer(theirs) && ours.sqlstate != "XX000")) return {};
    const bool same = ours.ok() && theirs.ok() ? printed(ours) == printed(theirs)
                                               : ours.sqlstate == theirs.sqlstate;
    return same
               ? std::string()
               : fmt::format("{}\nours: {}\nPostgreSQL: {}\n", sql, printed(ours), printed(theirs));
}

std::string Twins::find_differences(const Source& source, unsigned first_seed, unsigned statements,
                                    unsigned wanted) {
    auto differs = [&](const Choices::Record& record) {
        Choices choices(record);
        return difference(source(choices));
    };
    std::string found;
    for (unsigned seed = first_seed; seed < first_seed + statements && wanted > 0; ++seed) {
        Choices choices(seed);
        const std::string first = difference(source(choices));
        if (first.empty()) continue;
        const Choices::Record least = shrink(choices.taken(), [&](const Choices::Record& simpler) {
            return !differs(simpler).empty();
        });
        const std::string shrunk = differs(least);
        found += fmt::format("seed {}: {}\n", seed, shrunk.empty() ? first : shrunk);
        --wanted;
    }
    return found;
}

int run_twins(int argc, char** argv, unsigned statements,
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
        std::printf("the same answers\n");
    });
}

}  // namespace aerolith::testing
