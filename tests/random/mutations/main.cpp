// random_mutations <binary> [seed] [mutants per statement] [file.slt ...]: see README.md.
#include <fmt/format.h>

#include <algorithm>
#include <filesystem>
#include <regex>
#include <set>

#include "harness/cluster_queries.h"
#include "harness/seed.h"
#include "mutator.h"
#include "sql/runner/script.h"
#include "sql/runner/test_database.h"

using namespace aerolith::testing;

namespace {

/// If fewer mutants are valid, the run has tested little more than the parser.
constexpr int kMinValidPercent = 10;
constexpr std::size_t kMaxStatementsPerFile = 60, kMaxStatementBytes = 2000;
constexpr std::string_view kOutOfMemory = "53200";

/// Returns whether the statement has effects that ROLLBACK does not undo, or takes long.
bool is_excluded(const std::string& sql) {
    static const std::regex kExcluded(
        R"(\b(backup|restore|database|alter\s+system|pg_\w+_backend|pg_sleep\w*|lo_export|)"
        R"(prepare\s+transaction|statement_timeout|discard|reset\s+all)\b|\bcopy\b[^;]*\bto\s*')"
        R"(|generate_series\s*\([^)]*\d{4})",
        std::regex::icase);
    return sql.size() > kMaxStatementBytes || std::regex_search(sql, kExcluded);
}

bool is_transaction_command(const std::string& sql) {
    static const std::regex kCommand(
        R"((^|;)\s*(begin|start|commit|rollback|abort|savepoint|release)\b|^\s*end\b)",
        std::regex::icase);
    return sql.find('$') == std::string::npos && std::regex_search(sql, kCommand);
}

bool is_internal_error(const Answer& answer) {
    // PostgreSQL gives these errors of the user the code XX000 too.
    static const std::regex kAsPostgres(
        "^(unrecognized (interval typmod|object type abbreviation)|invalid memory alloc request|"
        "invalid XPath expression|could not create XPath object)");
    return answer.sqlstate.starts_with("XX") && !std::regex_search(answer.message, kAsPostgres);
}

std::vector<std::string> statements_of(const std::string& path) {
    std::vector<std::string> statements;
    for (const Record& record : read_script(path).records)
        if (!record.sql.empty() && !is_excluded(record.sql) && !is_transaction_command(record.sql))
            statements.push_back(record.sql);
    return statements;
}

Tables tables_of(Connection& connection) {
    Tables tables;
    const Answer columns = connection.execute(
        "SELECT relname, attname FROM pg_class c JOIN pg_attribute ON attrelid = c.oid "
        "WHERE c.oid > 16383 AND relkind IN ('r', 'p', 'v', 'm') AND attnum > 0 AND NOT "
        "attisdropped ORDER BY relname, attnum");
    for (const Answer::Row& row : columns.rows) tables[*row[0]].push_back(*row[1]);
    return tables;
}

struct Counts {
    long mutants = 0, valid = 0, faults = 0, interrupted = 0;
};

/// Runs `setup` and `sql`, and rolls them back. The allocation after `bytes` bytes of `sql` throws, as any can when a
/// statement is cancelled.
Answer run_interrupted(const std::string& setup, const std::string& sql, std::uint32_t bytes,
                       Connection& connection) {
    const auto fail_after = [&](std::uint32_t count) {
        return connection.execute(fmt::format("SELECT aerolith.fail_allocations({})", count));
    };
    const auto is_refused = [](const Answer& answer) { return answer.sqlstate == kOutOfMemory; };
    (void)connection.execute("BEGIN; SET LOCAL statement_timeout = 250; " + setup);
    (void)fail_after(bytes);
    const Answer answer = connection.execute(sql);
    for (int attempts = 1; is_refused(connection.execute("ROLLBACK")) || is_refused(fail_after(0));
         ++attempts)
        expect(attempts < 100, "cannot end the injection of failures");
    return answer;
}

/// Runs statements of the file in order, each after its mutants, which are rolled back.
void mutate_file(const std::string& path, unsigned seed, int mutants, const Shapes& shapes,
                 Server& server, Counts& counts) {
    const std::vector<std::string> statements = statements_of(path);
    TestDatabase database(server, "test");
    std::unique_ptr<Connection> connection = database.connect();
    // Each file has its own sequence, so that a new file does not change the mutants of the others.
    const std::string name = std::filesystem::path(path).filename();
    Choices choices(seed + static_cast<unsigned>(std::hash<std::string>()(name)));
    Tables tables;
    Mutator mutator(choices, shapes, tables, statements);
    const std::size_t count = std::min(statements.size(), kMaxStatementsPerFile * mutants);
    for (std::size_t i = 0; i < count; ++i) {
        const auto check = [&](const std::string& sql, const Answer& answer) {
            const bool is_alive = connection->execute("ROLLBACK").ok();
            if (is_alive && !is_internal_error(answer)) return;
            ++counts.faults;
            fmt::print("{}, before statement {}:\n    {}\n    {}\n", path, i + 1, sql,
                       answer.summary());
            expect(is_alive, "the server is gone or does not answer\n" + server.log_tail());
        };
        for (int round = 0; round < mutants; ++round) {
            const std::string mutant = mutator.mutate(statements[i]);
            if (is_excluded(mutant) || is_transaction_command(mutant)) continue;
            (void)connection->execute("BEGIN; SET LOCAL statement_timeout = 250");
            const Answer answer = connection->execute(mutant);
            ++counts.mutants;
            counts.valid += answer.ok();
            check(mutant, answer);
        }
        for (int round = 0; round < (mutants + 1) / 2; ++round) {
            constexpr std::uint32_t kMinBytes = 16'000;
            const std::uint32_t bytes = kMinBytes + choices.below(kMinBytes << choices.below(6));
            const Answer answer = run_interrupted("", statements[i], bytes, *connection);
            counts.interrupted += answer.sqlstate == kOutOfMemory;
            check(statements[i], answer);
        }
        const Answer answer = connection->execute(statements[i]);
        if (answer.tag.starts_with("CREATE") && answer.tag.find_first_of("TV", 7) == 7)
            tables = tables_of(*connection);
    }
    connection.reset();
    database.drop();
}

/// Fails each allocation of a FETCH that starts its cursor's fiber. A random choice would rarely hit the small ones.
void interrupt_first_fetch(Server& server) {
    TestDatabase database(server, "test");
    std::unique_ptr<Connection> connection = database.connect();
    for (std::uint32_t bytes = 8; bytes < 16'000; bytes += 8) {
        const Answer answer = run_interrupted("DECLARE c CURSOR FOR SELECT generate_series(1, 3)",
                                              "FETCH c", bytes, *connection);
        expect(!is_internal_error(answer) && connection->execute("ROLLBACK").ok(),
               fmt::format("FETCH with a failure after {} bytes: {}", bytes, answer.summary()));
    }
    connection.reset();
    database.drop();
}

}  // namespace

int main(int argc, char** argv) {
    return run_test([&] {
        expect(argc > 1, "usage: random_mutations <binary> [seed] [mutants] [file.slt ...]");
        const unsigned seed = choose_seed(argc > 2 ? argv[2] : nullptr);
        const int mutants = argc > 3 ? std::atoi(argv[3]) : 1;
        std::set<std::string> files(argv + std::min(argc, 4), argv + argc);
        if (files.empty())
            for (const auto& entry : std::filesystem::recursive_directory_iterator(CORPUS_FOLDER))
                if (entry.path().extension() == ".slt") files.insert(entry.path());
        fmt::print("seed {}\n", seed);
        const Shapes shapes = read_shapes(SHAPES_FILE);
        const auto server = start_server({.binary = argv[1]});
        interrupt_first_fetch(*server);
        Counts counts;
        for (const std::string& path : files)
            mutate_file(path, seed, mutants, shapes, *server, counts);
        fmt::print("{} mutants, {} valid, {} interrupted statements, {} faults\n", counts.mutants,
                   counts.valid, counts.interrupted, counts.faults);
        expect(counts.interrupted > 0, "no allocation failed");
        expect(counts.faults == 0, "a mutant raised an internal error");
        expect(100 * counts.valid >= kMinValidPercent * counts.mutants && counts.valid > 0,
               fmt::format("fewer than {} % of the mutants were valid", kMinValidPercent));
    });
}
