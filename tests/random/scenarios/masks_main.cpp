// Checks non-interference: two databases that differ only in hidden values must give masked roles the same answers.
#include <fmt/format.h>

#include <set>

#include "database.h"
#include "grammar.h"
#include "harness/seed.h"
#include "random/comparison_counts.h"
#include "statement.h"

namespace aerolith::testing {
namespace {

/// Returns everything that the client received, including the order of the rows.
std::string observable_text(const Answer& answer) {
    std::string text = answer.ok() ? answer.tag : answer.summary();
    for (const Answer::Row& row : answer.rows) {
        text += '\n';
        for (const auto& value : row) text += value.value_or("NULL") + '|';
    }
    for (const std::string& line : answer.copied_out) text += '\n' + line;
    for (const std::string& notice : answer.notices) text += '\n' + notice;
    return text + answer.detail + answer.hint + answer.context;
}

class MaskScenarios {
  public:
    explicit MaskScenarios(const ServerChoice& server) : first_(server), second_(server) {}

    void run(unsigned seed, unsigned steps) {
        while (steps > 0) {
            fmt::print("seed {}\n", seed);
            first_.reset();
            second_.reset();
            history_.clear();
            GrammarExpander expander(grammar_, seed++, nullptr);
            run_phase("setup", expander);
            for (unsigned left = grammar_.number("steps_per_scenario"); left > 0 && steps > 0;
                 --left, --steps)
                run_phase("step", expander);
            run_phase("finish", expander);
        }
        for (const std::string& message : errors_) fmt::print("  {}\n", message);
        counts_.report(static_cast<int>(grammar_.number("min_compared_percent")));
    }

  private:
    void run_phase(std::string_view rule, GrammarExpander& expander) {
        for (const Grammar::Alternative& line : grammar_.rule(rule).alternatives)
            for (unsigned i = 0; i < line.weight; ++i)
                for (const ScenarioStatement& statement :
                     parse_script(expander.expand(line.text).value_or("")))
                    compare(statement);
    }

    static Answer execute(ScenarioDatabase& database, ScenarioStatement statement,
                          std::string_view world) {
        if (statement.is_restore()) {
            Answer answer = database.dump_and_restore();
            if (answer.ok()) database.switch_to_restored();
            return answer;
        }
        constexpr std::string_view kWorld = ":world";
        if (const std::size_t at = statement.sql.find(kWorld); at != std::string::npos)
            statement.sql.replace(at, kWorld.size(), world);
        return database.execute(statement.role, statement.sql);
    }

    void compare(const ScenarioStatement& statement) {
        const Answer first = execute(first_, statement, "1"),
                     second = execute(second_, statement, "2");
        const std::string seen = observable_text(first), other = observable_text(second);
        const bool is_masked = statement.role.starts_with("masked");
        const bool is_expected_error = std::ranges::any_of(
            grammar_.rule("expected_errors").alternatives,
            [&](const Grammar::Alternative& state) { return state.text == first.sqlstate; });
        history_.push_back(statement);
        if (is_masked ? seen != other || !(first.ok() || is_expected_error)
                      : !first.ok() || !second.ok())
            throw std::runtime_error(fmt::format("{}-- world 1: {}\n-- world 2: {}",
                                                 format_script(history_), seen, other));
        if (statement.is_read_only() || !first.ok()) history_.pop_back();
        if (is_masked) ++(first.ok() ? counts_.compared : counts_.failed_on_both);
        if (!first.ok()) errors_.insert(first.message.substr(0, first.message.find('"')));
    }

    const Grammar grammar_{GRAMMAR_FILE};
    ScenarioDatabase first_, second_;
    Script history_;
    std::set<std::string> errors_;
    ComparisonCounts counts_;
};

}  // namespace
}  // namespace aerolith::testing

int main(int argc, char** argv) {
    using namespace aerolith::testing;
    return run_test([&] {
        expect(argc == 4, "arguments: BINARY FIRST_SEED STEPS");
        ServerChoice server;
        server.binary = argv[1];
        server.options = {"--set=autovacuum=off"};  // both servers must have the same statistics
        MaskScenarios(server).run(choose_seed(argv[2]), static_cast<unsigned>(std::stoul(argv[3])));
    });
}
