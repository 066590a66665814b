#include "server/program.h"

#include <fmt/format.h>

#include <CLI/CLI.hpp>

#include "features/list.h"
#include "server/commands.h"

namespace aerolith {

namespace {

constexpr const char* kExamples =
    "Examples:\n"
    "  aerolith start                                  use ~/.aerolith and 127.0.0.1:5433\n"
    "  aerolith start --data-dir /srv/db --port 6000   use another data directory and port\n"
    "  aerolith demo --nodes 3                         run a three-node cluster locally\n"
    "  aerolith backup file:///srv/backups             back up a running server or cluster\n"
    "  aerolith cert --out /srv/tls                    create a self-signed TLS certificate\n"
    "  aerolith start --listen '*' --certificate /srv/tls/server.crt --key /srv/tls/server.key\n"
    "  aerolith cluster init --data-dir /srv/db --cluster prod --listen 10.0.0.1:7433\n"
    "\n"
    "Connect with psql or any PostgreSQL driver. `aerolith start --help` lists all options.";

}  // namespace

int run_program(int argc, char** argv) {
    install_all_features();
    CLI::App app("AerolithDB: a PostgreSQL-compatible distributed SQL and JSON database",
                 "aerolith");
    app.footer(kExamples);
    app.require_subcommand(1);
    int exit_code = 0;
    add_start_command(app, exit_code);
    add_backup_commands(app, exit_code);
    add_certificate_command(app, exit_code);
    add_cluster_command(app, exit_code);
    add_demo_command(app, exit_code);
    add_decrypt_command(app, exit_code);
    add_doc_command(app, exit_code);
    add_migrate_command(app, exit_code, argv);
    add_verify_command(app, exit_code);
    add_version_command(app);
    add_completion_command(app);
    if (argc < 2) {
        fmt::print("{}", app.help());
        return 0;
    }
    try {
        app.parse(argc, argv);
    } catch (const CLI::ParseError& error) {
        return app.exit(error);
    }
    return exit_code;
}

}  // namespace aerolith
