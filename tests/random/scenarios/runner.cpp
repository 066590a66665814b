#include "runner.h"

#include <fmt/format.h>

#include <cstdio>
#include <map>

#include "comparator.h"
#include "grammar.h"
#include "harness/seed.h"
#include "random/comparison_counts.h"

namespace aerolith::testing {
namespace {

struct ScenarioOptions {
    ServerChoice server;
    unsigned first_seed = 0, steps = 1000, max_replays = 200;
    std::string reduced_signatures;  ///< only differences with this text are reduced
    bool keeps_going = false, compares_sqlstates = false, traces = false;
};

ScenarioOptions parse_options(int argc, char** argv) {
    ScenarioOptions options;
    std::vector<const char*> positional;
    for (int i = 1; i < argc; ++i) {
        const std::string_view word = argv[i];
        if (word == "--keep-going")
            options.keeps_going = true;
        else if (word == "--sqlstates")
            options.compares_sqlstates = true;
        else if (word == "--trace")
            options.traces = true;
        else if (word == "--cluster")
            options.server.server = "cluster";
        else if (word.starts_with("--replays="))
            options.max_replays = std::stoul(std::string(word.substr(word.find('=') + 1)));
        else if (word.starts_with("--reduce="))
            options.reduced_signatures = word.substr(word.find('=') + 1);
        else if (word.starts_with("--"))
            throw std::runtime_error(fmt::format("unknown option {}", word));
        else
            positional.push_back(argv[i]);
    }
    expect(!positional.empty() && positional.size() <= 3,
           "arguments: BINARY|postgres [FIRST_SEED [STEPS]] [--keep-going] [--replays=N] "
           "[--reduce=TEXT] [--sqlstates] [--trace] [--cluster]");
    options.server.binary = positional[0];
    if (options.server.binary == "postgres") options.server.server = "postgres";
    options.first_seed = choose_seed(positional.size() > 1 ? positional[1] : nullptr);
    if (positional.size() > 2) options.steps = std::stoul(positional[2]);
    return options;
}

/// Generates scenarios, compares them and collects the differences by their signature.
class ScenarioRunner {
  public:
    ScenarioRunner(const Grammar& grammar, const ScenarioOptions& options)
        : grammar_(grammar),
          options_(options),
          comparator_(options.server, options.compares_sqlstates) {}

    /// Throws if the servers differed, or if too few statements succeeded.
    void run() {
        unsigned seed = options_.first_seed;
        while (steps_ < options_.steps && (options_.keeps_going || occurrences_.empty()))
            run_scenario(seed++);
        fmt::print("{} steps in {} scenarios\n", steps_, seed - options_.first_seed);
        for (const auto& [signature, seeds] : occurrences_)
            fmt::print("{:5} times, first with seed {}: {}\n", seeds.size(), seeds[0], signature);
        counts_.report(occurrences_.empty() ? grammar_.number("min_compared_percent") : 0);
        expect(occurrences_.empty(), fmt::format("{} kinds of differences", occurrences_.size()));
    }

  private:
    struct Finding {
        Script script;  ///< ends with the statement that differed
        ScenarioOutcome outcome;
    };

    void run_scenario(unsigned seed) {
        reset();
        history_.clear();
        findings_.clear();
        GrammarExpander expander = make_expander(seed);
        bool continues = run_phase("setup", expander);
        // A scenario that ends in its setup counts as one step, so that every run ends.
        steps_ += !continues;
        for (unsigned left = grammar_.number("steps_per_scenario"); continues && left > 0; --left) {
            continues = run_phase("step", expander);
            ++steps_;
        }
        if (continues) run_phase("finish", expander);
        for (auto& [signature, finding] : findings_) {
            occurrences_[signature].push_back(seed);
            if (occurrences_[signature].size() > 1) continue;
            if (signature.find(options_.reduced_signatures) != std::string::npos) reduce(finding);
            fmt::print("\n-- seed {}: {}\n{}/*\n{}\n*/\n", seed, signature,
                       format_script(finding.script), finding.outcome.report);
            std::fflush(stdout);
        }
    }

    /// Runs each line of the rule as often as its weight specifies. Returns false if the scenario
    /// has to end.
    bool run_phase(std::string_view rule, GrammarExpander& expander) {
        for (const Grammar::Alternative& line : grammar_.rule(rule).alternatives)
            for (unsigned i = 0; i < line.weight; ++i)
                for (const auto& statement : parse_script(expander.expand(line.text).value_or("")))
                    if (!run_statement(statement)) return false;
        return true;
    }

    bool run_statement(const ScenarioStatement& statement) {
        const ScenarioOutcome outcome = compare(statement);
        if (options_.traces)
            fmt::print("@{} {};\n  -> {}\n", statement.role, statement.sql, outcome.report);
        counts_.compared += outcome.verdict == ScenarioOutcome::Verdict::kSameResult;
        counts_.failed_on_both += outcome.verdict == ScenarioOutcome::Verdict::kSameError;
        counts_.skipped += outcome.verdict == ScenarioOutcome::Verdict::kSkipped;
        history_.push_back(statement);
        if (outcome.verdict != ScenarioOutcome::Verdict::kDifferent) return !outcome.diverged;
        if (!findings_.contains(outcome.signature))
            findings_.emplace(outcome.signature, Finding{history_, outcome});
        return options_.keeps_going && !outcome.diverged;
    }

    /// Removes runs of statements, from long to short, as long as the last statement still shows
    /// the difference (delta debugging).
    void reduce(Finding& finding) {
        unsigned replays = options_.max_replays;
        if (replays == 0) return;
        Script changes;
        for (const auto& statement : finding.script)
            if (!statement.is_read_only() || &statement == &finding.script.back())
                changes.push_back(statement);
        replace_if_reproduced(finding, changes);
        for (std::size_t length = finding.script.size() / 2; length > 0; length /= 2) {
            for (std::size_t end = finding.script.size() - 1; end > 0;) {
                if (--replays == 0) return;
                const std::size_t start = end - std::min(end, length);
                Script shorter = finding.script;
                shorter.erase(shorter.begin() + start, shorter.begin() + end);
                replace_if_reproduced(finding, shorter);
                end = std::min(start, finding.script.size() - 1);
            }
        }
    }

    /// Replays `script`. If it shows the same difference, it replaces the script of `finding`,
    /// without the statements that had no effect unless the difference needs them.
    void replace_if_reproduced(Finding& finding, const Script& script) {
        reset();
        Script effective;
        for (const ScenarioStatement& statement : script) {
            const ScenarioOutcome outcome = compare(statement);
            if (&statement != &script.back()) {
                if (outcome.diverged) return;
                if (outcome.had_effect) effective.push_back(statement);
            } else if (outcome.signature == finding.outcome.signature) {
                finding = {script, outcome};
                effective.push_back(statement);
                if (effective.size() < script.size()) replace_if_reproduced(finding, effective);
            }
        }
    }

    void reset() {
        comparator_.reset();
        cached_rows_.clear();
    }

    ScenarioOutcome compare(const ScenarioStatement& statement) {
        ScenarioOutcome outcome = comparator_.compare(statement, [&] {
            return parse_script(make_expander(0).expand("{probes}").value_or(""));
        });
        if (outcome.had_effect && statement.may_change_catalog()) cached_rows_.clear();
        return outcome;
    }

    GrammarExpander make_expander(unsigned seed) {
        return {grammar_, seed,
                [this](Grammar::Kind kind, const std::string& sql) { return look_up(kind, sql); }};
    }

    std::vector<GrammarExpander::Row> look_up(Grammar::Kind kind, const std::string& sql) {
        const auto [entry, is_new] = cached_rows_.try_emplace(sql);
        if (!is_new) return entry->second;
        ScenarioDatabase& reference = comparator_.reference();
        const Answer answer = kind == Grammar::Kind::kQuery ? reference.inspect(sql)
                                                            : reference.execute("postgres", sql);
        // An overload that a step has added can make a call ambiguous; the query then has no rows.
        expect(answer.ok() || answer.sqlstate == "42725",
               fmt::format("a query of the grammar failed: {}: {}", sql, answer.summary()));
        for (const Answer::Row& row : answer.rows) {
            GrammarExpander::Row& values = entry->second.emplace_back();
            for (const auto& value : row) values.push_back(value.value_or("NULL"));
        }
        std::ranges::sort(entry->second);
        return entry->second;
    }

    const Grammar& grammar_;
    const ScenarioOptions options_;
    ScenarioComparator comparator_;
    ComparisonCounts counts_;
    unsigned steps_ = 0;
    std::map<std::string, std::vector<unsigned>> occurrences_;  ///< seeds by signature
    // The state of the current scenario.
    Script history_;
    std::map<std::string, Finding> findings_;
    std::map<std::string, std::vector<GrammarExpander::Row>> cached_rows_;
};

}  // namespace

int run_scenarios(int argc, char** argv, const std::string& grammar_path) {
    return run_test([&] {
        const ScenarioOptions options = parse_options(argc, argv);
        fmt::print("{} steps from seed {} on\n", options.steps, options.first_seed);
        std::fflush(stdout);
        const Grammar grammar(grammar_path);
        ScenarioRunner(grammar, options).run();
    });
}

}  // namespace aerolith::testing
