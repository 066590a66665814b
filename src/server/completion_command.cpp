#include <fmt/format.h>
#include <CLI/CLI.hpp>
#include "server/commands.h"

namespace aerolith {

namespace {

// Collection names come from the server, so they are never expanded, as `compgen -W` would do.
constexpr std::string_view kCompletionFunction = R"bash(_aerolith() {
    local command=aerolith next=1 current=${COMP_WORDS[COMP_CWORD]} word
    while ((next < COMP_CWORD)) && _aerolith_words "$command ${COMP_WORDS[next]}" >/dev/null; do
        command+=" ${COMP_WORDS[next++]}"
    done
    COMPREPLY=()
    for word in $(_aerolith_words "$command"); do
        if [[ $current == -* ]]; then
            [[ $word == "$current"* ]] && COMPREPLY+=("$word")
        elif ((next < COMP_CWORD)) || [[ $word == -* ]]; then
            continue
        elif [[ $word == COLLECTION ]]; then
            while IFS= read -r word; do
                [[ $word == "$current"* ]] && COMPREPLY+=("$(printf %q "$word")")
            done < <("${COMP_WORDS[0]}" doc list 2>/dev/null)
        elif [[ $word == "$current"* ]]; then
            COMPREPLY+=("$word")
        fi
    done
    return 0
}
complete -o default -F _aerolith aerolith
)bash";

/// Prints a `case` branch with the subcommands and options of `command`, and one for each subcommand.
void print_completion_words(const CLI::App& command, const std::string& path) {
    std::string words;
    for (const CLI::App* subcommand : command.get_subcommands({})) {
        if (subcommand->get_name().empty() || subcommand->get_group().empty()) continue;
        words += " " + subcommand->get_name();
        print_completion_words(*subcommand, path + " " + subcommand->get_name());
    }
    for (const CLI::Option* option : command.get_options()) {
        if (option->get_group().empty()) continue;  // hidden
        if (option->get_name() == "collection") words += " COLLECTION";
        for (const std::string& name : option->get_lnames()) words += " --" + name;
    }
    fmt::print("    '{}') echo{} ;;\n", path, words);
}

}  // namespace

void add_completion_command(CLI::App& app) {
    app.add_subcommand("completion", "Print a completion script for bash")
        ->footer("Example:\n  source <(aerolith completion)")
        ->callback([&app] {
            fmt::print("_aerolith_words() {{\n    case $1 in\n");
            print_completion_words(app, "aerolith");
            fmt::print("    *) return 1 ;;\n    esac\n}}\n{}", kCompletionFunction);
        });
}

}  // namespace aerolith
