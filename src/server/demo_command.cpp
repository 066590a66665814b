#include <CLI/CLI.hpp>
#include <filesystem>

#include "server/commands.h"
#include "server/demo/demo_cluster.h"
#include "server/demo/demo_processes.h"
#include "server/replication_option.h"
#include "server/report.h"

namespace aerolith {

namespace {

constexpr const char* kDemoFooter =
    "Each node runs as a separate process with its own client port and data directory.\n"
    "Ctrl-C stops all nodes; a second Ctrl-C kills them. To restart the cluster with its data, "
    "pass\n"
    "the same --data-dir again.\n"
    "\n"
    "Examples:\n"
    "  aerolith demo\n"
    "  aerolith demo --nodes 3 --data-dir /srv/demo --port 6000\n"
    "  aerolith demo -- --memory-limit 512MB";

Status run_demo(const DemoOptions& options) {
    DemoCluster cluster = TRY(prepare_demo(options));
    cluster.node_options = options.node_options;
    fmt::print(
        "data in {}{}\n", cluster.directory,
        options.directory.empty() ? " (kept after exit; pass it to --data-dir to reuse it)" : "");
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
    command->add_option("--data-dir", options->directory,
                        "Directory for the data of all nodes (default: a new directory in /tmp)");
    command
        ->add_option(
            "--port", options->port,
            "Client port of the first node; the other nodes use the following ports. Each node "
            "also uses its port + 100 for cluster traffic and its port + 4000 for HTTP")
        ->check(CLI::Range(1, 61000))
        ->capture_default_str();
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
