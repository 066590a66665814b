#include <CLI/CLI.hpp>
#include <cstring>

#include "server/commands.h"
#include "server/local_server.h"
#include "server/migrate/connection.h"
#include "server/migrate/steps.h"
#include "server/report.h"

namespace aerolith {

namespace {

constexpr const char* kMigrateFooter =
    R"(Without an action, checks the source, copies roles, schema and rows, and returns when the target
has caught up. The target then keeps following the source. After an interruption, run the same
command again. Needs pg_dump and psql. Put passwords in ~/.pgpass.

Example:
  aerolith migrate --from postgresql://postgres@old.example.com/shop --check
  aerolith migrate --from postgresql://postgres@old.example.com/shop
  aerolith migrate --from postgresql://postgres@old.example.com/shop --cutover)";

/// Overwrites the arguments of this process that end with `secret`. All users of the machine can read them.
void hide_process_argument(char** argv, const std::string& secret) {
    for (; *argv; ++argv)
        if (std::string_view(*argv).ends_with(secret)) std::memset(*argv, '*', std::strlen(*argv));
}

void add_migrate_options(CLI::App& command, migrate::MigrationOptions& options) {
    command
        .add_option("--from", options.from,
                    "URL of the PostgreSQL database; the target's nodes connect to it too")
        ->envname("AEROLITH_MIGRATE_FROM")
        ->required();
    command
        .add_option("--to", options.to,
                    "URL of the target, for a superuser; the database name defaults to the "
                    "source's (default: the server on port 5433 of this machine)")
        ->envname("AEROLITH_MIGRATE_TO");
    const std::array actions{
        command.add_flag("--check", options.check,
                         "Report what is unsupported, and change nothing"),
        command.add_flag("--follow", options.follow,
                         "Keep showing the lag and watching for schema changes"),
        command.add_flag("--verify", options.verify, "Compare both sides by checksum"),
        command.add_flag(
            "--cutover", options.cutover,
            "Finish a migration: verify, close the source, transfer the last changes and the "
            "sequences, and clean up"),
        command.add_flag("--all-steps", options.all_steps,
                         "Start or resume a migration and cut over, which closes the source"),
        command.add_flag("--abort", options.abort,
                         "Remove the subscription, the replication slot and the publication")};
    for (std::size_t i = 0; i < actions.size(); ++i) {
        actions[i]->group("Actions");
        for (std::size_t j = 0; j < i; ++j) actions[i]->excludes(actions[j]);
    }
    command.add_flag("--skip-unsupported", options.skip_unsupported,
                     "Omit the objects that are reported as unsupported");
    command.add_flag("--accept-schema", options.accept_schema,
                     "Confirm that the source's schema changes were also made on the target");
    command.add_flag("--skip-verify", options.skip_verify, "Cut over without comparing checksums");
    command
        .add_option("--timeout", options.timeout_seconds,
                    "Seconds to wait for a lock, for sessions to end, or for the last changes")
        ->check(CLI::Range(1, 86400))
        ->capture_default_str();
    command
        .add_option("--max-cutover-size", options.max_cutover_bytes,
                    "Limit for the data that is copied while the source is closed")
        ->transform(CLI::AsSizeValue(false))
        ->default_str(fmt::format("{}MB", options.max_cutover_bytes >> 20));
}

}  // namespace

void add_migrate_command(CLI::App& app, int& exit_code, char** argv) {
    auto options = std::make_shared<migrate::MigrationOptions>();
    CLI::App* command =
        app.add_subcommand("migrate", "Move a running PostgreSQL database to AerolithDB");
    command->footer(kMigrateFooter);
    add_migrate_options(*command, *options);
    // CLI11 would print an unexpected argument, which may be a URL with a password.
    command->allow_extras();
    command->callback([options, command, argv, &exit_code] {
        if (command->remaining_size() > 0)
            throw CLI::ValidationError("migrate", "unknown option or unexpected argument");
        hide_process_argument(argv, options->from);
        hide_process_argument(argv, options->to);
        // PGHOST and PGPORT do not select the target, because they often describe the source.
        if (const auto local = find_server_on_port(kDefaultPort);
            local && command->count("--to") == 0)
            options->to = migrate::connection_string({{"host", local->socket_directory},
                                                      {"port", std::to_string(local->port)},
                                                      {"user", "postgres"}});
        exit_code = report_outcome(migrate::run_migration(*options));
    });
}

}  // namespace aerolith
