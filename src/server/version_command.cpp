#include <fmt/format.h>

#include <CLI/CLI.hpp>

#include "server/commands.h"

namespace aerolith {

void add_version_command(CLI::App& app, int&) {
    static constexpr const char* kVersion =
        "AerolithDB " AEROLITH_VERSION ", compatible with PostgreSQL 15";
    app.set_version_flag("--version", kVersion);
    app.add_subcommand("version", "Print the version and stop")->callback([] {
        fmt::print("{}\n", kVersion);
    });
}

}  // namespace aerolith
