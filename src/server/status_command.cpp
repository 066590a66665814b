#include <filesystem>

#include "server/client_options.h"
#include "server/cluster/cluster_report.h"
#include "server/commands.h"
#include "server/local_server.h"
#include "server/report.h"

namespace aerolith {

namespace {

constexpr const char* kServerStatusFooter =
    R"(Exits with status 0 if the server accepts the connection and, in a cluster, reaches a quorum.

Examples:
  aerolith status
  aerolith status -D /srv/db
  PGPASSWORD=... aerolith status -h 10.0.0.1)";

constexpr const char* kStopFooter =
    R"(Sends SIGTERM to a server of this system user on this machine, and waits until it has exited.
Without -p and -D, stops the server on port 5433 or, if that belongs to a demo, all nodes of the demo.

Examples:
  aerolith stop
  aerolith stop -D /srv/db
  aerolith stop -p 5434)";

Status print_server_status(const NodeClientOptions& given) {
    const NodeClientOptions options = TRY(resolve_server(given));
    NodeClient client = TRY(NodeClient::connect(options));
    const std::vector<std::string> facts =
        TRY(client.query(
                "SELECT version(), date_trunc('second', now() - pg_postmaster_start_time()), "
                "EXISTS (SELECT FROM aerolith.nodes WHERE role = 'standalone')"))
            .at(0);
    const bool is_standalone = facts[2] == "t";
    fmt::print("{} is running.\n  Version  {}\n  Uptime   {}\n  Connect  {}\n",
               is_standalone ? "A standalone server" : "A cluster node", facts[0], facts[1],
               psql_command(options.host, options.port, options.user));
    const std::optional<LocalServer> local = options.data_directory.empty()
                                                 ? find_server_on_port(options.port)
                                                 : find_server_in(options.data_directory);
    if (local && local->socket_directory == options.host) {
        if (!local->console_url.empty()) fmt::print("  Console  {}\n", local->console_url);
        fmt::print("  Data     {}\n", local->directory);
    }
    if (is_standalone) return {};
    fmt::print("\n");
    TRY(print_cluster_status(options));
    std::fflush(stdout);
    const NodeClient::Rows system_group =
        TRY(client.query("SELECT fault_tolerance IS NOT NULL AND leader IS NOT NULL FROM "
                         "aerolith.group_health ORDER BY consensus_group LIMIT 1"));
    if (!system_group.empty() && system_group[0][0] == "t") return {};
    return Error(SqlState::kCannotConnectNow, "the node reaches no quorum with a leader");
}

struct StopOptions {
    std::string directory;
    int port = 0;
    int timeout_seconds = 120;
};

Status stop_server(const StopOptions& options) {
    LocalServer server = TRY(choose_local_server(options.directory, options.port));
    if (options.directory.empty() && options.port == 0) {
        const std::optional<LocalServer> parent =
            find_server_in(std::filesystem::path(server.directory).parent_path());
        if (parent && parent->is_demo) server = *parent;
    }
    TRY(stop_local_server(server, std::chrono::seconds(options.timeout_seconds)));
    fmt::print("Stopped the {} in {}.\n", server.is_demo ? "demo cluster" : "server",
               server.directory);
    return {};
}

}  // namespace

void add_server_status_command(CLI::App& app, int& exit_code) {
    auto options = std::make_shared<NodeClientOptions>(NodeClientOptions{.reads_locally = true});
    CLI::App* command =
        app.add_subcommand("status", "Show whether a server is running, and its cluster's health");
    command->footer(kServerStatusFooter);
    add_client_options(*command, *options);
    command->callback(
        [options, &exit_code] { exit_code = report_outcome(print_server_status(*options)); });
}

void add_stop_command(CLI::App& app, int& exit_code) {
    auto options = std::make_shared<StopOptions>();
    CLI::App* command = app.add_subcommand("stop", "Stop a server or a demo on this machine");
    command->footer(kStopFooter);
    // An unset shell variable must not select the default server.
    CLI::Option* directory =
        command
            ->add_option("-D,--data-dir", options->directory,
                         "Data directory of the server or the demo (default: AEROLITH_DATA_DIR)")
            ->check(CLI::ExistingDirectory);
    command
        ->add_option("-p,--port", options->port,
                     "Client port of the server (default: PGPORT, or 5433)")
        ->check(CLI::Range(1, 65535))
        ->excludes(directory);
    command->add_option("--timeout", options->timeout_seconds, "Seconds to wait for the exit")
        ->check(CLI::Range(1, 86400))
        ->capture_default_str();
    command->callback([options, &exit_code] { exit_code = report_outcome(stop_server(*options)); });
}

}  // namespace aerolith
