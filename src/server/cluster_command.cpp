#include <CLI/CLI.hpp>
#include <charconv>
#include <filesystem>

#include "backup/recover_node.h"
#include "backup/restore_point.h"
#include "server/client_options.h"
#include "server/cluster/cluster_report.h"
#include "server/cluster/node_setup.h"
#include "server/commands.h"
#include "server/replication_option.h"
#include "server/report.h"

namespace aerolith {

namespace {

constexpr const char* kInitFooter =
    R"(The directory is new, or that of a stopped database that stood alone: its data become the cluster's.

Example:
  aerolith cluster init --data-dir /srv/db --cluster prod --listen 10.0.0.1:7433
  aerolith start --data-dir /srv/db)";

constexpr const char* kJoinFooter =
    R"(Where the authority's key should not go to the node's machine, run this beside the authority and copy the
directory over.

Example:
  aerolith cluster join --data-dir /srv/db2 --ca /srv/prod-ca --node 2 --listen 10.0.0.2:7433 --peer 1=10.0.0.1:7433
  aerolith start --data-dir /srv/db2)";

constexpr const char* kStatusFooter = R"(Examples:
  aerolith cluster status --host /srv/db --port 5433
  PGPASSWORD=... aerolith cluster status --host 10.0.0.1)";

constexpr const char* kRecoverFooter =
    R"(The last resort, when a majority of the nodes is gone for good. Stop the survivor first; its directory stays
as it is. Of several survivors take the one whose log goes furthest: this tells how far that is.

Example:
  aerolith cluster recover --data-dir /srv/db --into /srv/recovered)";

constexpr const char* kDecommissionFooter =
    R"(Any node may be asked. A cluster of three keeps three: add the node that takes the other's place first.

Example:
  aerolith cluster decommission --node 2 --host /srv/db --port 5433)";

constexpr const char* kDrainFooter =
    R"(It hands over all that it leads and refuses new clients but superusers; a restart changes nothing about
that. For maintenance: drain, stop, start, resume.

Example:
  aerolith cluster drain --node 2 --host /srv/db --port 5433)";

constexpr const char* kQuarantineFooter =
    R"(It keeps its number, its vote and its data. Refused when too few others would be left to agree.

Example:
  aerolith cluster quarantine --node 2 --host /srv/db --port 5433)";

struct SetupOptions {
    NodeSetup setup;
    std::string listen;
    std::vector<std::string> peers;
    std::vector<std::string> labels;
};

std::string absolute_directory(const std::string& path) {
    std::string text = std::filesystem::absolute(path).lexically_normal().string();
    while (text.size() > 1 && text.ends_with('/')) text.pop_back();
    return text;
}

Status read_setup(SetupOptions& options) {
    NodeSetup& setup = options.setup;
    setup.data_directory = absolute_directory(setup.data_directory);
    setup.listen = TRY(parse_node_address(options.listen));
    for (const std::string& label : options.labels) {
        for (const auto& [name, value] : TRY(parse_labels(label)))
            TRY(add_label(setup.labels, name, value));
    }
    for (const std::string& peer : options.peers) {
        const std::size_t equals = peer.find('=');
        RaftNode node = 0;
        const char* end = peer.data() + std::min(equals, peer.size());
        if (equals == peer.npos || std::from_chars(peer.data(), end, node).ptr != end || node == 0)
            return error(SqlState::kInvalidParameterValue, "peer \"{}\" is not N=HOST:PORT", peer);
        setup.peers[node] = TRY(parse_node_address(peer.substr(equals + 1)));
    }
    return {};
}

Status run_init(SetupOptions& options) {
    NodeSetup& setup = options.setup;
    TRY(read_setup(options));
    if (setup.authority_directory.empty())
        setup.authority_directory =
            (std::filesystem::path(setup.data_directory).parent_path() / (setup.cluster + "-ca"))
                .string();
    setup.authority_directory = absolute_directory(setup.authority_directory);
    TRY(set_up_founder(setup));
    fmt::print(
        "node 1 of cluster \"{0}\"   {1}\nauthority                {2}\n\n"
        "Who has ca.key can make nodes: keep it off machines that need it not. Start the node:\n"
        "  aerolith start --data-dir {1}\n"
        "Then make two more, each with a directory, a number and an address of its own:\n"
        "  aerolith cluster join --data-dir DATA2 --ca {2} --node 2 --listen HOST:PORT "
        "--peer 1={3}\n",
        setup.cluster, setup.data_directory, setup.authority_directory, to_string(setup.listen));
    if (setup.replication == ReplicationMode::kByzantine)
        fmt::print(
            "\nIn byzantine mode four nodes endure one that lies, seven two. With fewer than four "
            "nobody may lie:\nsay --replication byzantine at every node, and make three more.\n");
    return {};
}

Status run_join(SetupOptions& options) {
    NodeSetup& setup = options.setup;
    TRY(read_setup(options));
    setup.authority_directory = absolute_directory(setup.authority_directory);
    TRY(set_up_joining_node(setup));
    fmt::print(
        "node {0} of cluster \"{1}\"   {2}\n\n"
        "Start it while the cluster runs; it fetches the data and becomes a voter:\n"
        "  aerolith start --data-dir {2}\n"
        "See it join:\n"
        "  aerolith cluster status --host HOST --port PORT\n",
        setup.node, setup.cluster, setup.data_directory);
    return {};
}

Status run_recover(RecoveryOptions options) {
    options.survivor = absolute_directory(options.survivor);
    options.target = absolute_directory(options.target);
    const Recovery recovery = TRY(recover_node(options));
    const SalvagedLog& log = recovery.log;
    fmt::print("Node {} had the log up to entry {} of term {}; its last commit is of {}.\n",
               recovery.node, log.index, log.term, moment_text(log.commit.wall_micros()));
    fmt::print(
        "What the others have committed since is missing. Its last transactions may be ones that "
        "were\n"
        "never acknowledged.\n");
    if (log.entries_left > 0)
        fmt::print("{} later entries are left out: they need rows that had not come here.\n",
                   log.entries_left);
    for (const std::string& table : recovery.incomplete_tables)
        fmt::print("INCOMPLETE, to be truncated or dropped before anything reads it: {}\n", table);
    fmt::print(
        "\n{0} is a database on its own. See that no old node is started again. Then\n"
        "  aerolith start --data-dir {0}\n"
        "or make it the first node of a new cluster, under a new name:\n"
        "  aerolith cluster init --data-dir {0} --cluster NAME --listen HOST:PORT\n",
        options.target);
    return {};
}

template <class Run>
void run_command(CLI::App& command, int& exit_code, const Run& run) {
    command.callback([run, &exit_code] {
        Status ran = run();
        if (ran.ok()) return;
        report_failure(ran.error());
        exit_code = 1;
    });
}

void add_setup_options(CLI::App& command, SetupOptions& options) {
    command.add_option("--data-dir", options.setup.data_directory, "The node's data directory")
        ->required();
    command
        .add_option("--listen", options.listen,
                    "HOST:PORT where the node listens for other nodes, as they reach it")
        ->required();
    command.add_option("--label", options.labels,
                       "NAME=VALUE: where the node is, and the like (region=eu, zone=a); may be "
                       "given several times");
    add_replication_option(command, options.setup.replication);
}

CLI::Option* add_number_option(CLI::App& command, std::uint64_t& node, const char* text) {
    return command.add_option("--node", node, text)
        ->check(CLI::Range(std::uint64_t{1}, std::uint64_t{1} << 32, "number"))
        ->required();
}

void add_init_command(CLI::App& parent, int& exit_code) {
    auto options = std::make_shared<SetupOptions>();
    CLI::App* command = parent.add_subcommand("init", "Make the first node of a new cluster");
    command->footer(kInitFooter);
    add_setup_options(*command, *options);
    command->add_option("--cluster", options->setup.cluster, "Name of the cluster")->required();
    command->add_option("--ca", options->setup.authority_directory,
                        "Directory of the cluster's authority, made where it is missing (default: "
                        "NAME-ca beside the data directory)");
    run_command(*command, exit_code, [options] { return run_init(*options); });
}

void add_join_command(CLI::App& parent, int& exit_code) {
    auto options = std::make_shared<SetupOptions>();
    CLI::App* command = parent.add_subcommand("join", "Make one more node of a cluster");
    command->footer(kJoinFooter);
    add_setup_options(*command, *options);
    command
        ->add_option("--ca", options->setup.authority_directory,
                     "Directory with ca.crt and ca.key of the cluster")
        ->required();
    add_number_option(*command, options->setup.node, "Number of the node, never given before");
    command
        ->add_option("--peer", options->peers,
                     "N=HOST:PORT: a node that the cluster has; may be given several times")
        ->required();
    run_command(*command, exit_code, [options] { return run_join(*options); });
}

void add_status_command(CLI::App& parent, int& exit_code) {
    auto options = std::make_shared<NodeClientOptions>(NodeClientOptions{.reads_locally = true});
    CLI::App* command = parent.add_subcommand("status", "Show a running cluster's nodes");
    command->footer(kStatusFooter);
    add_client_options(*command, *options);
    run_command(*command, exit_code, [options] { return print_cluster_status(*options); });
}

void add_recover_command(CLI::App& parent, int& exit_code) {
    auto options = std::make_shared<RecoveryOptions>();
    CLI::App* command =
        parent.add_subcommand("recover", "Make a new database of what one node has");
    command->footer(kRecoverFooter);
    command->add_option("--data-dir", options->survivor, "The survivor's data directory")
        ->required();
    command->add_option("--into", options->target, "A directory that is yet to be made")
        ->required();
    command->add_flag("--accept-incomplete-tables", options->accepts_incomplete_tables,
                      "Go on though some tables had rows at other nodes only");
    run_command(*command, exit_code, [options] { return run_recover(*options); });
}

struct NodeCommand {
    const char *name, *summary, *footer;
    Status (*run)(const NodeClientOptions& options, std::uint64_t node);
};

template <NodeChange change>
Status run_change(const NodeClientOptions& options, std::uint64_t node) {
    return change_node(options, node, change);
}

constexpr NodeCommand kNodeCommands[] = {
    {"decommission", "Take a node out of a running cluster for good", kDecommissionFooter,
     decommission_node},
    {"drain", "Have a node lead nothing and take no new clients", kDrainFooter,
     run_change<NodeChange::kDrain>},
    {"resume", "Have a drained node take part as before", "", run_change<NodeChange::kResume>},
    {"quarantine", "Have the other nodes not listen to a node any more", kQuarantineFooter,
     run_change<NodeChange::kQuarantine>},
    {"end-quarantine", "Have them listen to it again", "", run_change<NodeChange::kEndQuarantine>},
};

void add_node_command(CLI::App& parent, int& exit_code, const NodeCommand& words) {
    auto options = std::make_shared<NodeClientOptions>();
    auto node = std::make_shared<std::uint64_t>(0);
    CLI::App* command = parent.add_subcommand(words.name, words.summary);
    command->footer(words.footer);
    add_number_option(*command, *node, "Number of the node");
    add_client_options(*command, *options);
    run_command(*command, exit_code,
                [options, node, run = words.run] { return run(*options, *node); });
}

}  // namespace

void add_cluster_command(CLI::App& app, int& exit_code) {
    CLI::App* command = app.add_subcommand("cluster", "Set up, look at and change a cluster");
    command->require_subcommand(1);
    add_init_command(*command, exit_code);
    add_join_command(*command, exit_code);
    add_status_command(*command, exit_code);
    add_recover_command(*command, exit_code);
    for (const NodeCommand& words : kNodeCommands) add_node_command(*command, exit_code, words);
}

}  // namespace aerolith
