#include <CLI/CLI.hpp>
#include <filesystem>

#include "server/commands.h"
#include "server/demo/demo_cluster.h"
#include "server/demo/demo_processes.h"
#include "server/first_login.h"
#include "server/replication_option.h"
#include "server/report.h"

namespace aerolith {

namespace {

constexpr const char* kDemoFooter =
    R"(Each node runs as a separate process with its own client port, data directory and log file.
Ctrl-C stops all nodes; a second Ctrl-C kills them. To restart the cluster with its data, pass
the same --data-dir again.

Examples:
  aerolith demo --load
  aerolith demo --nodes 6 -D /srv/demo -p 6000
  aerolith demo -- --memory-limit 512MB)";

Status run_demo(const DemoOptions& options) {
    const std::string password = TRY(read_given_password(options.password_file));
    if (const std::optional<LocalServer> running =
            options.directory.empty() ? std::nullopt : find_server_in(options.directory))
        return error(SqlState::kObjectInUse, "directory \"{}\" is in use by another server",
                     options.directory)
            .hint(fmt::format("Stop it with `{}`.", tool_command("stop", *running)));
    DemoCluster cluster = TRY(prepare_demo(options));
    cluster.node_options = options.node_options;
    // The nodes inherit the variable. They could not read a file that is a pipe again.
    // NOLINTNEXTLINE(concurrency-mt-unsafe): no other thread runs yet
    if (!password.empty()) setenv("AEROLITH_PASSWORD", password.c_str(), 1);
    cluster.is_password_given = !password.empty();
    cluster.load_rate = options.has_load ? options.load_rate : 0;
    return run_demo_processes(cluster);
}

}  // namespace

void add_demo_command(CLI::App& app, int& exit_code) {
    auto options = std::make_shared<DemoOptions>();
    CLI::App* command =
        app.add_subcommand("demo", "Run a cluster of several nodes on this machine");
    command->footer(kDemoFooter);
    command->add_option("--nodes", options->nodes, "Number of nodes")
        ->check(CLI::Range(1, 12))
        ->capture_default_str();
    command->add_option("-D,--data-dir", options->directory,
                        "Directory for the data of all nodes (default: a new directory in /tmp)");
    command
        ->add_option(
            "-p,--port", options->port,
            "Client port of the first node; the other nodes use the following ports. Each node "
            "also uses its port + 100 for cluster traffic and its port + 4000 for HTTP")
        ->check(CLI::Range(1, 61000))
        ->capture_default_str();
    CLI::Option* load =
        command->add_flag("--load", options->has_load,
                          "Run a small banking workload on all nodes, in the schema demo");
    command
        ->add_option("--load-rate", options->load_rate,
                     "Transactions per second of --load, at most")
        ->check(CLI::Range(1, 1000000))
        ->capture_default_str()
        ->needs(load);
    command->add_option("--password-file", options->password_file,
                        "File whose first line becomes the password of the superuser postgres in a "
                        "new cluster (default: AEROLITH_PASSWORD, or a generated password)");
    command->add_option("node-options", options->node_options,
                        "Options to pass to `aerolith start` on every node; put them after --");
    add_replication_option(*command, options->replication);
    command->callback([options, &exit_code] {
        if (!options->directory.empty())
            options->directory =
                std::filesystem::absolute(options->directory).lexically_normal().string();
        exit_code = report_outcome(run_demo(*options));
    });
}

}  // namespace aerolith
