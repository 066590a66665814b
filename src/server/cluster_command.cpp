#include <CLI/CLI.hpp>
#include <charconv>
#include <filesystem>

#include "backup/recover_node.h"
#include "backup/restore_point.h"
#include "server/client_options.h"
#include "server/cluster/cluster_report.h"
#include "server/cluster/node_setup.h"
#include "server/cluster/repair_report.h"
#include "server/commands.h"
#include "server/replication_option.h"
#include "server/report.h"

namespace aerolith {

namespace {

constexpr const char* kInitFooter =
    "Byzantine mode needs this command. Other clusters are simpler to create with `aerolith start\n"
    "--join`.\n"
    "\n"
    "The data directory must be new or belong to a stopped standalone server, whose data is kept.\n"
    "\n"
    "Example:\n"
    "  aerolith cluster init --data-dir /srv/db --cluster prod --listen 10.0.0.1:7433\n"
    "  aerolith start --data-dir /srv/db";

constexpr const char* kJoinFooter =
    "To keep the CA's private key off the new node's machine, run this command where the CA is "
    "stored\n"
    "and copy the data directory to that machine.\n"
    "\n"
    "Example:\n"
    "  aerolith cluster join --data-dir /srv/db2 --ca /srv/prod-ca --node 2 \\\n"
    "      --listen 10.0.0.2:7433 --peer 1=10.0.0.1:7433\n"
    "  aerolith start --data-dir /srv/db2";

constexpr const char* kStatusFooter = R"(Examples:
  aerolith cluster status
  PGPASSWORD=... aerolith cluster status --host 10.0.0.1)";

constexpr const char* kRecoverFooter =
    "Use this only as a last resort, when a majority of the nodes is permanently lost. Stop the\n"
    "surviving node first; its data directory is not modified. If several nodes survive, choose "
    "the\n"
    "one with the most recent log. The command prints the last log entry that it found.\n"
    "\n"
    "Example:\n"
    "  aerolith cluster recover --data-dir /srv/db --into /srv/recovered";

constexpr const char* kDecommissionFooter =
    "Connect to any node to run this command. It returns when the node's replicas have moved to\n"
    "other nodes; keep the node running until then. If you interrupt the command, the removal\n"
    "continues: repeat the command to wait for it, or cancel it with `aerolith cluster resume`.\n"
    "A three-node cluster cannot shrink: add the replacement node first.\n"
    "\n"
    "Example:\n"
    "  aerolith cluster decommission --node 2";

constexpr const char* kRepairFooter =
    "Use this when a commit group is down and its missing nodes are permanently lost. The command\n"
    "removes these nodes, rebuilds each group from a surviving replica, checks the affected\n"
    "indexes and foreign keys, and reports which commits may be missing. All other nodes must be\n"
    "running. If the command is interrupted, repeat it. It exits with status 1 if a check fails.\n"
    "\n"
    "Example:\n"
    "  aerolith cluster repair --lost-nodes 5,6";

constexpr const char* kCheckStopFooter =
    "Exits with status 0 if all rows stay available while the node is stopped. Otherwise prints\n"
    "the reason and exits with status 1. Stop one node at a time, and check again for each.\n"
    "\n"
    "Example:\n"
    "  aerolith cluster check-stop 2";

constexpr const char* kDrainFooter =
    "The node transfers all its leaderships and rejects new connections, except from superusers\n"
    "and members of pg_operate_cluster. It stays drained across restarts.\n"
    "For maintenance: drain, stop, start, resume.\n"
    "\n"
    "Example:\n"
    "  aerolith cluster drain --node 2";

constexpr const char* kQuarantineFooter =
    "The node keeps its number, its voter status and its data. The command fails if the remaining\n"
    "nodes could not form a quorum.\n"
    "\n"
    "Example:\n"
    "  aerolith cluster quarantine --node 2";

constexpr const char* kApproveFooter =
    "In byzantine mode, a change of the cluster needs the approval of several nodes. Run this\n"
    "command on the machine of the approving node, and connect through its Unix socket. The view\n"
    "aerolith.proposals lists the ids.\n"
    "\n"
    "Example:\n"
    "  aerolith cluster approve 5f0c6f1d2b7e49a3c8d1e07b94a6f352";

constexpr const char* kTokenFooter =
    "Without --list or --revoke, prints a new token. A node that starts with it receives its "
    "number\n"
    "and its certificate from the cluster.\n"
    "\n"
    "Example:\n"
    "  aerolith cluster token > token\n"
    "  aerolith start --join db1.example.org --token-file token    # on the new machine";

struct TokenOptions {
    NodeClientOptions client;
    std::string valid_for = "1 hour", revoked, authority_directory;
    int uses = 1;
    bool lists = false;
};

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
            return error(SqlState::kInvalidParameterValue,
                         "invalid --peer \"{}\": expected N=HOST:PORT", peer);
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
    TRY(set_up_first_node(setup));
    const bool is_byzantine = setup.replication == ReplicationMode::kByzantine;
    const std::string mode_option =
        setup.replication == ReplicationMode::kCrash
            ? ""
            : fmt::format(" --replication {}", name_of(setup.replication));
    fmt::print(
        "node 1 of cluster \"{0}\"   {1}\ncertificate authority    {2}\n\n"
        "Anyone who has ca.key can add nodes: store it only where it is needed. Start the node:\n"
        "  aerolith start --data-dir {1}\n"
        "Then add {4} more nodes, each with its own data directory, number and address:\n"
        "  aerolith cluster join --data-dir DATA2 --ca {2} --node 2 --listen HOST:PORT "
        "--peer 1={3}{5}\n",
        setup.cluster, setup.data_directory, setup.authority_directory, to_string(setup.listen),
        is_byzantine ? "three" : "two", mode_option);
    if (is_byzantine)
        fmt::print(
            "\nIn byzantine mode, four nodes tolerate one Byzantine node and seven tolerate two.\n"
            "Fewer than four tolerate none.\n");
    return {};
}

Status run_join(SetupOptions& options) {
    NodeSetup& setup = options.setup;
    TRY(read_setup(options));
    setup.authority_directory = absolute_directory(setup.authority_directory);
    TRY(set_up_joining_node(setup));
    fmt::print(
        "node {0} of cluster \"{1}\"   {2}\n\n"
        "Start the node while the cluster is running; it copies the data and becomes a member:\n"
        "  aerolith start --data-dir {2}\n"
        "Check its progress:\n"
        "  aerolith cluster status --host HOST --port PORT\n",
        setup.node, setup.cluster, setup.data_directory);
    return {};
}

Status run_token(const TokenOptions& options) {
    NodeClient client = TRY(NodeClient::connect(options.client));
    if (options.lists) {
        constexpr std::string_view kLine = "{:<16}  {:<25}  {:<9}  {}\n";
        const NodeClient::Rows rows = TRY(client.query(
            "SELECT id, coalesce(expires_at::timestamptz(0)::text, 'never'), "
            "coalesce(uses_left::text, 'unlimited'), nodes FROM aerolith.join_tokens"));
        fmt::print(kLine, "id", "expires", "uses left", "nodes");
        for (const auto& row : rows) fmt::print(kLine, row[0], row[1], row[2], row[3]);
        return {};
    }
    if (!options.revoked.empty()) {
        TRY(client.query("SELECT aerolith.revoke_join_token($1)", {options.revoked}));
        fmt::print("The token is revoked.\n");
        return {};
    }
    if (!options.authority_directory.empty())
        TRY(client.query(
            "SELECT aerolith.adopt_authority($1)",
            {TRY(read_authority(system_disk(), options.authority_directory)).key_pem}));
    const NodeClient::Rows rows =
        TRY(client.query("SELECT aerolith.create_join_token($1, $2)",
                         {options.valid_for, std::to_string(options.uses)}));
    fmt::print("{}\n", rows.at(0).at(0));
    return {};
}

Status run_recover(RecoveryOptions options) {
    options.survivor = absolute_directory(options.survivor);
    options.target = absolute_directory(options.target);
    const Recovery recovery = TRY(recover_node(options));
    const SalvagedLog& log = recovery.log;
    fmt::print("The log of node {} ends at entry {} of term {}; the data is recovered as of {}.\n",
               recovery.node, log.index, log.term, format_unix_micros(log.commit.wall_micros()));
    fmt::print(
        "Anything that the other nodes committed after that is lost. The last recovered\n"
        "transactions may never have been acknowledged to their clients.\n");
    if (log.uncertain_commits > 0)
        fmt::print("{} uncertain transactions were {}.\n", log.uncertain_commits,
                   *options.keeps_uncertain ? "kept" : "rolled back");
    if (log.broken_commits > 0)
        fmt::print(
            "{} later transactions were rolled back, because this node has only a part of the "
            "first.\n",
            log.broken_commits);
    if (log.has_lost_row_locks)
        fmt::print(
            "Prepared transactions have lost their row locks. Commit or roll back all of\n"
            "pg_prepared_xacts before any other write.\n");
    for (const std::string& table : recovery.incomplete_tables)
        fmt::print("INCOMPLETE table, truncate or drop it before use: {}\n", table);
    fmt::print(
        "\n{0} is now a standalone database.\n"
        "Make sure that no node of the old cluster is started again. Then run\n"
        "  aerolith start --data-dir {0}\n"
        "or make it the first node of a new cluster, with two empty nodes and a new secret:\n"
        "  aerolith start --data-dir {0} --join HOST1,HOST2,HOST3 --expect 3 --token-file SECRET\n",
        options.target);
    return {};
}

template <class Run>
void run_command(CLI::App& command, int& exit_code, const Run& run) {
    command.callback([run, &exit_code] { exit_code = report_outcome(run()); });
}

void add_setup_options(CLI::App& command, SetupOptions& options) {
    command.add_option("-D,--data-dir", options.setup.data_directory, "Data directory of the node")
        ->required();
    command
        .add_option(
            "--listen", options.listen,
            "HOST:PORT to listen on for other nodes; they must be able to reach this address")
        ->required();
    command.add_option("--label", options.labels,
                       "Node label NAME=VALUE, such as region=eu or zone=a; may be repeated");
    add_replication_option(command, options.setup.replication);
}

CLI::Option* add_number_option(CLI::App& command, const char* names, std::uint64_t& node,
                               const char* text) {
    return command.add_option(names, node, text)
        ->check(CLI::Range(std::uint64_t{1}, std::uint64_t{1} << 32, "number"))
        ->required();
}

void add_init_command(CLI::App& parent, int& exit_code) {
    auto options = std::make_shared<SetupOptions>();
    CLI::App* command = parent.add_subcommand(
        "init", "Set up the first node of a cluster whose CA you keep yourself");
    command->footer(kInitFooter);
    add_setup_options(*command, *options);
    command->add_option("--cluster", options->setup.cluster, "Name of the cluster")->required();
    command->add_option("--ca", options->setup.authority_directory,
                        "Directory of the cluster's certificate authority, created if missing "
                        "(default: NAME-ca next to the data directory)");
    run_command(*command, exit_code, [options] { return run_init(*options); });
}

void add_join_command(CLI::App& parent, int& exit_code) {
    auto options = std::make_shared<SetupOptions>();
    CLI::App* command = parent.add_subcommand(
        "join", "Set up a further node of a cluster whose CA you keep yourself");
    command->footer(kJoinFooter);
    add_setup_options(*command, *options);
    command
        ->add_option("--ca", options->setup.authority_directory,
                     "Directory that contains the cluster's ca.crt and ca.key")
        ->required();
    add_number_option(*command, "--node", options->setup.node,
                      "Number of the new node; must never have been used in this cluster");
    command
        ->add_option("--peer", options->peers,
                     "Number and address of an existing node as N=HOST:PORT; may be repeated")
        ->required();
    run_command(*command, exit_code, [options] { return run_join(*options); });
}

void add_token_command(CLI::App& parent, int& exit_code) {
    auto options = std::make_shared<TokenOptions>();
    CLI::App* command =
        parent.add_subcommand("token", "Create, list or revoke the tokens with which nodes join");
    command->footer(kTokenFooter);
    CLI::Option* valid_for =
        command->add_option("--valid-for", options->valid_for, "Validity as an SQL interval")
            ->capture_default_str();
    CLI::Option* uses =
        command->add_option("--uses", options->uses, "Number of nodes that can join with the token")
            ->capture_default_str();
    CLI::Option* authority = command->add_option(
        "--ca", options->authority_directory,
        "For a cluster from `cluster init`: first store ca.key from this directory on all nodes, "
        "which permanently rules out `cluster join` and byzantine mode");
    CLI::Option* list = command->add_flag("--list", options->lists, "List the tokens")
                            ->excludes(valid_for, uses, authority);
    command->add_option("--revoke", options->revoked, "Revoke the token with this id from --list")
        ->check([](const std::string& id) { return id.empty() ? "must not be empty" : ""; })
        ->excludes(valid_for, uses, authority, list);
    add_client_options(*command, options->client);
    run_command(*command, exit_code, [options] { return run_token(*options); });
}

void add_operator_options(CLI::App& command, NodeClientOptions& options) {
    add_client_options(command, options);
    command.get_option("--user")->description(
        "Superuser or, except for check-stop, member of pg_operate_cluster to connect as; set "
        "PGPASSWORD if it needs a password (default: PGUSER, or postgres)");
}

void add_status_command(CLI::App& parent, int& exit_code) {
    auto options = std::make_shared<NodeClientOptions>(NodeClientOptions{.reads_locally = true});
    CLI::App* command =
        parent.add_subcommand("status", "Show the nodes and the health of a running cluster");
    command->footer(kStatusFooter);
    add_operator_options(*command, *options);
    run_command(*command, exit_code, [options] { return print_cluster_status(*options); });
}

void add_recover_command(CLI::App& parent, int& exit_code) {
    auto options = std::make_shared<RecoveryOptions>();
    CLI::App* command =
        parent.add_subcommand("recover", "Recover a standalone database from one surviving node");
    command->footer(kRecoverFooter);
    command->add_option("-D,--data-dir", options->survivor, "Data directory of the surviving node")
        ->required();
    command
        ->add_option("--into", options->target,
                     "Data directory to create for the recovered database; must not exist")
        ->required();
    command->add_option(
        "--master-key", options->master_key,
        "Source of the master key of an encrypted node (default: the recorded one)");
    command->add_flag("--accept-incomplete-tables", options->accepts_incomplete_tables,
                      "Continue even if some tables had rows stored only on other nodes");
    const auto choose = [options](const std::string& choice) {
        options->keeps_uncertain = choice == "keep";
    };
    command
        ->add_option_function<std::string>("--uncertain-transactions", choose,
                                           "Keep or discard the last transactions if they may "
                                           "depend on commits that the node lacks")
        ->check(CLI::IsMember({"keep", "discard"}));
    run_command(*command, exit_code, [options] { return run_recover(*options); });
}

void add_repair_command(CLI::App& parent, int& exit_code) {
    auto options = std::make_shared<NodeClientOptions>();
    auto lost = std::make_shared<std::vector<std::uint64_t>>();
    CLI::App* command = parent.add_subcommand(
        "repair", "Rebuild the commit groups that have lost a majority of their nodes");
    command->footer(kRepairFooter);
    command
        ->add_option("--lost-nodes", *lost,
                     "Numbers of the nodes that are permanently lost, separated by commas")
        ->delimiter(',')
        ->required();
    add_client_options(*command, *options);
    run_command(*command, exit_code, [options, lost] { return repair_cluster(*options, *lost); });
}

void add_approve_command(CLI::App& parent, int& exit_code) {
    auto options = std::make_shared<NodeClientOptions>();
    auto id = std::make_shared<std::string>();
    CLI::App* command =
        parent.add_subcommand("approve", "Approve a proposed change in the name of a node");
    command->footer(kApproveFooter);
    command->add_option("ID", *id, "Id of the proposal")->required();
    add_operator_options(*command, *options);
    run_command(*command, exit_code,
                [options, id] { return approve_cluster_change(*options, *id); });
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
    {"check-stop", "Check that a node can be stopped without making rows unavailable",
     kCheckStopFooter, check_node_stop},
    {"decommission", "Permanently remove a node from a running cluster", kDecommissionFooter,
     decommission_node},
    {"drain", "Move leadership off a node and stop it from accepting new clients", kDrainFooter,
     run_change<NodeChange::kDrain>},
    {"resume", "Return a drained node to service, or cancel its removal", "",
     run_change<NodeChange::kResume>},
    {"quarantine", "Make the other nodes ignore all messages from a node", kQuarantineFooter,
     run_change<NodeChange::kQuarantine>},
    {"end-quarantine", "Release a node from quarantine", "",
     run_change<NodeChange::kEndQuarantine>},
};

void add_node_command(CLI::App& parent, int& exit_code, const NodeCommand& words) {
    auto options = std::make_shared<NodeClientOptions>();
    auto node = std::make_shared<std::uint64_t>(0);
    CLI::App* command = parent.add_subcommand(words.name, words.summary);
    command->footer(words.footer);
    add_number_option(*command, "NODE,--node", *node, "Number of the node to act on");
    add_operator_options(*command, *options);
    run_command(*command, exit_code,
                [options, node, run = words.run] { return run(*options, *node); });
}

}  // namespace

void add_cluster_command(CLI::App& app, int& exit_code) {
    CLI::App* command = app.add_subcommand("cluster", "Set up, inspect and manage a cluster");
    command->require_subcommand(1);
    add_status_command(*command, exit_code);
    add_token_command(*command, exit_code);
    add_init_command(*command, exit_code);
    add_join_command(*command, exit_code);
    add_approve_command(*command, exit_code);
    add_repair_command(*command, exit_code);
    add_recover_command(*command, exit_code);
    for (const NodeCommand& words : kNodeCommands) add_node_command(*command, exit_code, words);
}

}  // namespace aerolith
