#include "server/cli/help_format.h"

#include <fmt/format.h>

#include <CLI/CLI.hpp>

namespace aerolith {

namespace {

constexpr std::size_t kHelpColumn = 30, kHelpWidth = 100;

/// Returns `name`, and `description` as a wrapped column beside it.
std::string help_entry(const std::string& name, const std::string& description) {
    std::string text, line = "  " + name;
    if (line.size() + 2 > kHelpColumn) text = std::exchange(line, "") + "\n";
    line.resize(kHelpColumn - 1, ' ');
    std::istringstream words(description);
    for (std::string word; words >> word; line += " " + word)
        if (line.size() >= kHelpColumn && line.size() + word.size() >= kHelpWidth)
            text += std::exchange(line, std::string(kHelpColumn - 1, ' ')) + "\n";
    return text + line + "\n";
}

/// Derives a placeholder from the option's name, and from CLI11's notation of its type and its validators.
std::string value_placeholder(const CLI::Option& option) {
    if (!option.get_option_text().empty()) return option.get_option_text();
    const std::string type = option.get_type_name(), name = option.get_name();
    if (const std::size_t open = type.find('{'); open != type.npos) {
        std::string choices = type.substr(open + 1, type.find('}') - open - 1);
        std::ranges::replace(choices, ',', '|');
        return choices;
    }
    if (type.find("SIZE") != type.npos) return "SIZE";
    if (name.ends_with("port")) return "PORT";
    if (type.find("INT") != type.npos) return "N";
    if (name.ends_with("-dir")) return "DIR";
    if (name.ends_with("file") || type.find("FILE") != type.npos) return "FILE";
    // The last word of the name, as in --api-anonymous-role ROLE.
    std::string word = name.substr(name.rfind('-') + 1);
    for (const char* noun : {"url", "host", "hosts", "role", "roles", "user", "database", "schemas",
                             "name", "label", "origins"})
        if (word == noun) {
            for (char& c : word) c = static_cast<char>(std::toupper(c));
            return word;
        }
    return word == "listen" ? "ADDRESS" : "VALUE";
}

class ReadableHelp final : public CLI::Formatter {
  public:
    ReadableHelp() {
        label("Positionals", "Arguments");
        label("SUBCOMMAND", "COMMAND");
        label("SUBCOMMANDS", "COMMAND");
    }

    std::string make_help(const CLI::App* command, std::string name,
                          CLI::AppFormatMode mode) const override {
        // CLI11 omits the parents from the name, and separates groups by two empty lines.
        name = command->get_name();
        for (const CLI::App* parent = command->get_parent(); parent; parent = parent->get_parent())
            name = parent->get_name() + " " + name;
        return CLI::detail::find_and_replace(Formatter::make_help(command, name, mode), "\n\n\n",
                                             "\n\n");
    }

    std::string make_subcommand(const CLI::App* command) const override {
        return help_entry(command->get_name(), command->get_description());
    }

    std::string make_option(const CLI::Option* option, bool is_positional) const override {
        std::string name =
            CLI::detail::find_and_replace(make_option_name(option, is_positional), ",", ", ");
        if (!is_positional && option->get_items_expected_max() > 0)
            name += " " + value_placeholder(*option);
        std::string text = option->get_description();
        if (option->get_required()) text += " (required)";
        if (!option->get_default_str().empty())
            text += fmt::format(" (default: {})", option->get_default_str());
        if (!option->get_envname().empty())
            text += fmt::format(" (environment: {})", option->get_envname());
        return help_entry(name, text);
    }
};

}  // namespace

void use_readable_help(CLI::App& command) {
    command.formatter(std::make_shared<ReadableHelp>());
    for (CLI::App* subcommand : command.get_subcommands([](CLI::App*) { return true; })) {
        use_readable_help(*subcommand);
        if (subcommand->get_footer() == command.get_footer()) subcommand->footer("");
        if (subcommand->get_group() == "Subcommands") subcommand->group("Commands");
    }
}

}  // namespace aerolith
