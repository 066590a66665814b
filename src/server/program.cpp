#include "server/program.h"

#include <fmt/format.h>

#include <CLI/CLI.hpp>

#include "features/list.h"
#include "server/cancel_requests.h"
#include "server/cli/help_format.h"
#include "server/cli/usage_error.h"
#include "server/commands.h"

namespace aerolith {

namespace {

constexpr const char* kExamples = R"(Examples:
  aerolith start              run a server on ~/.aerolith and port 5433
  aerolith sql                connect to it
  aerolith demo --load        run a three-node cluster with a workload, and watch it in the console

`aerolith help COMMAND` lists the options of a command.)";

/// Puts the commands that were added since the last call under a heading of the help.
void end_command_group(CLI::App& app, const char* heading) {
    for (CLI::App* command : app.get_subcommands([](CLI::App*) { return true; }))
        if (command->get_group() == app.get_group()) command->group(heading);
}

/// Returns the arguments in the reversed order that CLI11 takes. Turns `help COMMAND` into `COMMAND --help`, and does
/// the same for a final -h, which some commands use for the host.
std::vector<std::string> arguments_to_parse(int argc, char** argv) {
    std::vector<std::string> arguments(argv + 1, argv + argc);
    if (arguments.empty() || arguments.front() == "help") {
        if (!arguments.empty()) arguments.erase(arguments.begin());
        arguments.emplace_back("--help");
    }
    if (arguments.back() == "-h" && arguments.size() <= 3) arguments.back() = "--help";
    std::ranges::reverse(arguments);
    return arguments;
}

}  // namespace

int run_program(int argc, char** argv) {
    install_all_features();
    install_feature(cancel_requests_feature());
    CLI::App app("AerolithDB: a PostgreSQL-compatible distributed SQL and JSON database",
                 "aerolith");
    app.footer(kExamples);
    app.require_subcommand(1);
    int exit_code = 0;
    add_start_command(app, exit_code);
    add_demo_command(app, exit_code);
    add_server_status_command(app, exit_code);
    add_stop_command(app, exit_code);
    end_command_group(app, "Commands to run a server");
    add_sql_command(app, exit_code);
    add_doc_command(app, exit_code);
    add_migrate_command(app, exit_code, argv);
    add_backup_commands(app, exit_code);
    end_command_group(app, "Commands for data");
    add_cluster_command(app, exit_code);
    add_certificate_command(app, exit_code);
    add_decrypt_command(app, exit_code);
    add_verify_command(app, exit_code);
    end_command_group(app, "Commands for clusters and security");
    add_version_command(app);
    add_completion_command(app);
    end_command_group(app, "Commands about this program");
    use_readable_help(app);
    try {
        std::vector<std::string> arguments = arguments_to_parse(argc, argv);
        app.parse(arguments);
    } catch (const CLI::ParseError& error) {
        // --help and --version, unless they follow an unknown command
        if (error.get_exit_code() == 0 && app.remaining_size() == 0) return app.exit(error);
        report_usage_error(app, error.what());
        return kUsageExitCode;
    }
    return exit_code;
}

}  // namespace aerolith
