#include <fmt/format.h>

#include <CLI/CLI.hpp>

#include "server/build_info.h"
#include "server/commands.h"

namespace aerolith {

void add_version_command(CLI::App& app) {
    static const std::string kVersion = fmt::format(
        "AerolithDB " AEROLITH_VERSION " ({}), compatible with PostgreSQL 18", build_description());
    app.set_version_flag("--version", kVersion);
    app.add_subcommand("version", "Print the version and exit")->callback([] {
        fmt::print("{}\n", kVersion);
    });
}

}  // namespace aerolith
