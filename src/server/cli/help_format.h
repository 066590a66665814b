#pragma once

namespace CLI {
class App;
}

namespace aerolith {

/// Makes the help of `command` and of its subcommands wrap its lines and name the values of options in plain words.
/// Removes the examples that a subcommand has only inherited. Call it after adding all subcommands.
void use_readable_help(CLI::App& command);

}  // namespace aerolith
