#include "server/cli/usage_error.h"

#include <CLI/CLI.hpp>
#include <numeric>

#include "server/report.h"

namespace aerolith {

namespace {

/// Returns the optimal string alignment distance: insertions, deletions, substitutions and swaps of neighbours.
std::size_t typing_distance(std::string_view a, std::string_view b) {
    std::vector<std::size_t> older, old, row(b.size() + 1);
    std::iota(row.begin(), row.end(), 0);
    for (std::size_t i = 1; i <= a.size(); ++i) {
        older = std::exchange(old, row);
        row[0] = i;
        for (std::size_t j = 1; j <= b.size(); ++j) {
            row[j] = std::min({old[j] + 1, row[j - 1] + 1, old[j - 1] + (a[i - 1] != b[j - 1])});
            if (i > 1 && j > 1 && a[i - 1] == b[j - 2] && a[i - 2] == b[j - 1])
                row[j] = std::min(row[j], older[j - 2] + 1);
        }
    }
    return row.back();
}

/// A word that the user may have meant, and the text to suggest for it.
struct Suggestion {
    std::string word, text;
};

/// Returns the text of the closest candidate, or an empty string if none is close.
std::string closest_suggestion(const std::string& typed,
                               const std::vector<Suggestion>& candidates) {
    constexpr std::size_t kMinPrefix = 4;
    std::size_t best = typed.size() <= 4 ? 2 : 3;
    std::string text;
    for (const Suggestion& candidate : candidates) {
        std::size_t distance = typing_distance(typed, candidate.word);
        if (typed.size() >= kMinPrefix && candidate.word.starts_with(typed))
            distance = std::min<std::size_t>(distance, 1);
        if (distance >= best) continue;
        best = distance;
        text = candidate.text;
    }
    return text;
}

std::vector<Suggestion> option_suggestions(const CLI::App& command) {
    std::vector<Suggestion> options;
    for (const CLI::Option* option : command.get_options())
        if (!option->get_group().empty())
            for (const std::string& name : option->get_lnames())
                options.push_back({name, "--" + name});
    return options;
}

/// Includes the next level, so that `aerolith drain` leads to `aerolith cluster drain`.
std::vector<Suggestion> command_suggestions(const CLI::App& command, const std::string& path) {
    std::vector<Suggestion> commands, nested;
    for (const CLI::App* subcommand : command.get_subcommands({})) {
        const std::string text = path + " " + subcommand->get_name();
        commands.push_back({subcommand->get_name(), text});
        std::ranges::move(command_suggestions(*subcommand, text), std::back_inserter(nested));
    }
    std::ranges::move(nested, std::back_inserter(commands));
    return commands;
}

}  // namespace

void report_usage_error(const CLI::App& app, const std::string& reason) {
    const CLI::App* command = &app;
    std::string path = app.get_name();
    while (command->remaining_size() == 0 && !command->get_subcommands().empty()) {
        command = command->get_subcommands().front();
        path += " " + command->get_name();
    }
    const bool has_subcommands = !command->get_subcommands({}).empty();
    const std::vector<std::string> unknown = command->remaining();
    const std::string word = command->remaining_size() == 0 ? "" : unknown.front();
    std::string message = reason, suggestion;
    if (word.starts_with('-') && word != "--") {
        // The value is not printed, because it may be a secret.
        const std::string name = word.substr(0, word.starts_with("--") ? word.find('=') : 2);
        message = fmt::format("unknown option {}", name);
        if (name.size() > 2)
            suggestion = closest_suggestion(name.substr(2), option_suggestions(*command));
    } else if (!word.empty() && has_subcommands) {
        message = fmt::format("unknown command \"{}\"", word);
        suggestion = closest_suggestion(word, command_suggestions(*command, path));
    } else if (command->get_require_subcommand_min() > 0) {
        message = fmt::format("`{}` needs a command", path);
    }
    std::string hint = suggestion.empty() ? "" : fmt::format("Did you mean `{}`? ", suggestion);
    hint += fmt::format("See `{} --help`.", path);
    report_failure(Error(SqlState::kSyntaxError, message).hint(hint));
}

}  // namespace aerolith
