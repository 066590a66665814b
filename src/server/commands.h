#pragma once

namespace CLI {
class App;
}

namespace aerolith {

/// Registers the `start` subcommand with `app`. Like the other subcommands in this file, it runs during parsing and
/// sets `exit_code` to 1 if it fails.
void add_start_command(CLI::App& app, int& exit_code);
void add_server_status_command(CLI::App& app, int& exit_code);
void add_stop_command(CLI::App& app, int& exit_code);
void add_sql_command(CLI::App& app, int& exit_code);
void add_backup_commands(CLI::App& app, int& exit_code);
void add_certificate_command(CLI::App& app, int& exit_code);
void add_cluster_command(CLI::App& app, int& exit_code);
void add_decrypt_command(CLI::App& app, int& exit_code);
void add_demo_command(CLI::App& app, int& exit_code);
void add_doc_command(CLI::App& app, int& exit_code);
void add_completion_command(CLI::App& app);
void add_verify_command(CLI::App& app, int& exit_code);
void add_version_command(CLI::App& app);
/// Also takes the arguments of main(), in which the command overwrites its connection strings.
void add_migrate_command(CLI::App& app, int& exit_code, char** argv);

}  // namespace aerolith
