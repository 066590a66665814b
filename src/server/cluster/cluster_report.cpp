#include "server/cluster/cluster_report.h"

#include <fmt/ranges.h>

#include <algorithm>
#include <optional>

namespace aerolith {

namespace {

constexpr const char* kNodesQuery =
    "SELECT node, coalesce(address, ''), role, is_leader, is_self, connected, state, "
    "labels FROM aerolith.nodes ORDER BY node";
constexpr const char* kGroupsQuery =
    "SELECT consensus_group, state, coalesce(leader::text, '-'), array_to_string(voters, ','), "
    "fault_tolerance, cardinality(voters), cardinality(live_voters) FROM aerolith.group_health "
    "WHERE state <> 'vacant' ORDER BY consensus_group";
constexpr const char* kUnavailableTablesQuery =
    "SELECT DISTINCT coalesce(indrelid::regclass, relation)::text FROM aerolith.relation_groups "
    "LEFT JOIN pg_index ON indexrelid = relation WHERE consensus_group = $1 ORDER BY 1";
constexpr const char* kByzantineModeQuery =
    "SELECT consensus_group FROM aerolith.certificates WHERE replication = 'byzantine'";
/// A node that was removed may not list itself.
constexpr const char* kRemovedQuery =
    "SELECT FROM aerolith.node_metrics WHERE name = 'removed' AND value = 1 AND node = ALL (SELECT "
    "node FROM aerolith.nodes WHERE is_self)";

struct NodeRow {
    std::string node, address, role, state, labels;
    bool is_leader = false, is_self = false, connected = false;

    bool is_excluded() const { return state == "quarantined" || state == "convicted"; }
    std::string remarks() const {
        std::string text;
        for (auto [holds, word] :
             {std::pair(is_leader, "leader"), std::pair(is_self, "queried node"),
              std::pair(!connected, "not connected"), std::pair(state != "active", state.c_str()),
              std::pair(!labels.empty(), labels.c_str())})
            if (holds) text += (text.empty() ? "" : ", ") + std::string(word);
        return text;
    }
};

struct GroupRow {
    std::string id, state, leader, voters;
    std::optional<std::size_t> tolerance;  // nullopt if the group is down
    std::size_t voter_count = 0, live_count = 0;

    bool has_voter(const NodeRow& node) const {
        return ("," + voters + ",").find("," + node.node + ",") != std::string::npos;
    }
};

/// The system group is first.
Result<std::vector<GroupRow>> ask_for_groups(NodeClient& client) {
    std::vector<GroupRow> groups;
    for (std::vector<std::string>& row : TRY(client.query(kGroupsQuery))) {
        groups.push_back(
            {row[0], row[1], row[2], row[3], {}, std::stoul(row[5]), std::stoul(row[6])});
        if (!row[4].empty()) groups.back().tolerance = std::stoul(row[4]);
    }
    return groups;
}

Result<std::vector<NodeRow>> ask_for_nodes(NodeClient& client) {
    std::vector<NodeRow> nodes;
    for (std::vector<std::string>& row : TRY(client.query(kNodesQuery)))
        nodes.push_back(
            {row[0], row[1], row[2], row[6], row[7], row[3] == "t", row[4] == "t", row[5] == "t"});
    return nodes;
}

void print_nodes(const std::vector<NodeRow>& nodes) {
    std::size_t width = sizeof("address") - 1;
    for (const NodeRow& node : nodes) width = std::max(width, node.address.size());
    fmt::print("node  {:<{}}  {:<8}\n", "address", width, "role");
    for (const NodeRow& node : nodes) {
        std::string line = fmt::format("{:>4}  {:<{}}  {:<8}  {}", node.node, node.address, width,
                                       node.role, node.remarks());
        line.erase(line.find_last_not_of(' ') + 1);
        fmt::print("{}\n", line);
    }
}

void print_groups(const std::vector<GroupRow>& groups) {
    fmt::print("\ngroup  {:<16}  leader  tolerates  voters\n", "state");
    for (const GroupRow& group : groups)
        fmt::print("{:>5}  {:<16}  {:>6}  {:>9}  {}\n", group.id, group.state, group.leader,
                   group.tolerance ? std::to_string(*group.tolerance) : "-", group.voters);
}

void print_lost_majority(const GroupRow& system) {
    fmt::print(
        "\n{} voters: only {} of them {} reachable from the queried node, which is no quorum.\n"
        "Writes are blocked: start the missing nodes, or repair the network.\n"
        "To read this node's local data:  PGOPTIONS='-c read_from=local' psql ...\n"
        "If they are permanently lost:    aerolith cluster recover --help\n",
        system.voter_count, system.live_count, system.live_count == 1 ? "is" : "are");
}

/// `weakest` is a group with the lowest tolerance. REQUIRES: no group is down.
void print_fault_tolerance(const std::vector<NodeRow>& nodes, const GroupRow& weakest) {
    const std::size_t spared = *weakest.tolerance,
                      missing = weakest.voter_count - weakest.live_count;
    const bool all_are_up = std::ranges::all_of(
        nodes, [](const NodeRow& node) { return node.connected && !node.is_excluded(); });
    fmt::print("\n{} node{}: ", nodes.size(), nodes.size() == 1 ? "" : "s");
    if (spared > 0)
        fmt::print("the cluster stays available if no more than {} {} {} lost.\n", spared,
                   all_are_up ? "of them" : "more", spared == 1 ? "is" : "are");
    else if (missing == 0)
        fmt::print("the cluster cannot tolerate a node failure, because group {} has {} voter{}.\n",
                   weakest.id, weakest.voter_count, weakest.voter_count == 1 ? "" : "s");
    else
        fmt::print("while {} {}, the cluster cannot tolerate another failure.\n",
                   missing == 1 ? "one is" : "some are",
                   std::ranges::any_of(nodes, &NodeRow::is_excluded) ? "excluded" : "unreachable");
}

/// Each database lists only its own tables.
Status print_unavailable_tables(const GroupRow& group, NodeClientOptions options,
                                NodeClient& client) {
    constexpr std::size_t kMaxNamed = 20;
    fmt::print("\nCommit group {} is down, and the rows that it stores are unavailable.\n",
               group.id);
    const NodeClient::Rows databases = TRY(
        client.query("SELECT datname FROM pg_database WHERE datname <> 'template0' ORDER BY 1"));
    for (const std::vector<std::string>& database : databases) {
        options.database = database[0];
        Result<NodeClient> other = NodeClient::connect(options);
        if (!other.ok()) {
            fmt::print("  database {}: {}\n", database[0], other.error().message());
            continue;
        }
        const NodeClient::Rows tables = TRY(other->query(kUnavailableTablesQuery, {group.id}));
        std::vector<std::string> names;
        for (const std::vector<std::string>& table : tables)
            if (names.size() < kMaxNamed) names.push_back(table[0]);
        if (tables.size() > kMaxNamed)
            names.push_back(fmt::format("and {} more", tables.size() - kMaxNamed));
        if (!names.empty()) fmt::print("  database {}: {}\n", database[0], fmt::join(names, ", "));
    }
    return {};
}

/// In byzantine mode, a separate addition and removal would give one operator a second node in between.
std::string replacement_advice(const NodeRow& node, bool is_byzantine) {
    if (is_byzantine)
        return fmt::format(
            "set up a successor with\n  aerolith cluster join ... --label replaces={}\n",
            node.node);
    return fmt::format(
        "add a replacement node and run\n  aerolith cluster decommission --node {}\n", node.node);
}

void print_advice(const NodeRow& node, const std::vector<GroupRow>& groups, bool is_byzantine) {
    const auto down = std::ranges::find_if(
        groups, [&](const GroupRow& group) { return !group.tolerance && group.has_voter(node); });
    if (node.state == "convicted" && node.role != "leaving")
        fmt::print("Node {} is proven faulty. Save the proof from aerolith.evidence, {}", node.node,
                   replacement_advice(node, is_byzantine));
    if (node.is_excluded()) return;
    if (down != groups.end()) {
        if (!node.connected)
            fmt::print("Start node {}, and keep its data directory: commit group {} needs it.\n",
                       node.node, down->id);
    } else if (node.state == "decommissioning" && node.role != "leaving") {
        fmt::print(
            "Node {0} is being removed; do not stop it yet. To wait for that, run\n"
            "  aerolith cluster decommission --node {0}\n",
            node.node);
    } else if (!node.connected && node.role != "leaving") {
        fmt::print("Node {} is not connected. If it does not come back, {}", node.node,
                   replacement_advice(node, is_byzantine));
    }
}

void print_repair_advice(const std::vector<NodeRow>& nodes, const std::vector<GroupRow>& groups) {
    std::vector<std::string> missing;
    for (const NodeRow& node : nodes)
        if (!node.connected && node.role != "leaving") missing.push_back(node.node);
    if (missing.empty()) return;
    bool has_survivor = false;
    for (const GroupRow& group : groups) {
        if (group.tolerance) continue;
        if (std::ranges::any_of(nodes, [&](const NodeRow& node) {
                return node.connected && group.has_voter(node);
            }))
            has_survivor = true;
        else
            fmt::print(
                "No member of commit group {} is running. If the disks of nodes {} are\n"
                "permanently lost, so are its rows: drop the tables above, decommission\n"
                "these nodes, and restore the tables from a backup.\n",
                group.id, group.voters);
    }
    if (!has_survivor) return;
    fmt::print(
        "Only if their disks are permanently lost, give up these nodes and the last commits with\n"
        "  aerolith cluster repair --lost-nodes {}\n",
        fmt::join(missing, ","));
}

Status print_health(const NodeClientOptions& options, NodeClient& client) {
    const std::vector<NodeRow> nodes = TRY(ask_for_nodes(client));
    const std::vector<GroupRow> groups = TRY(ask_for_groups(client));
    print_nodes(nodes);
    if (groups.size() > 1) print_groups(groups);
    if (!groups.front().tolerance) {
        print_lost_majority(groups.front());
        return {};
    }
    for (const GroupRow& group : groups)
        if (!group.tolerance) TRY(print_unavailable_tables(group, options, client));
    const GroupRow& weakest = *std::ranges::min_element(groups, {}, &GroupRow::tolerance);
    if (weakest.tolerance) print_fault_tolerance(nodes, weakest);
    const bool is_byzantine = !TRY(client.query(kByzantineModeQuery)).empty();
    if (groups.front().voter_count < 4 && is_byzantine)
        fmt::print(
            "With fewer than four voters, the cluster tolerates no Byzantine node, and one\n"
            "operator alone can change it. Add a node.\n");
    if (std::ranges::none_of(nodes, &NodeRow::is_leader))
        fmt::print("The queried node currently knows of no leader.\n");
    for (const NodeRow& node : nodes) print_advice(node, groups, is_byzantine && nodes.size() >= 4);
    if (!weakest.tolerance) print_repair_advice(nodes, groups);
    return {};
}

}  // namespace

Status print_cluster_status(const NodeClientOptions& options) {
    NodeClient client = TRY(NodeClient::connect(options));
    const std::vector<NodeRow> nodes = TRY(ask_for_nodes(client));
    if (nodes.size() == 1 && nodes.front().role == "standalone") {
        fmt::print(
            "This is a standalone server. To make it the first node of a cluster, restart it, and\n"
            "start two empty nodes, all with\n"
            "  aerolith start --join HOST1,HOST2,HOST3 --expect 3 --token-file SECRET\n");
        return {};
    }
    if (std::ranges::none_of(nodes, &NodeRow::is_leader) &&
        !TRY(client.query(kRemovedQuery)).empty()) {
        fmt::print(
            "The queried node has been removed from its cluster: connect to another node.\n"
            "You can stop this node and delete its data directory.\n");
        return {};
    }
    return print_health(options, client);
}

Status check_node_stop(const NodeClientOptions& options, std::uint64_t node) {
    NodeClient client = TRY(NodeClient::connect(options));
    TRY(client.query("SELECT aerolith.check_stop($1)", {std::to_string(node)}));
    if (TRY(client.query("SELECT FROM aerolith.nodes WHERE node = $1", {std::to_string(node)}))
            .empty())
        fmt::print(
            "Node {} has been removed. You can stop its process and delete its data directory.\n",
            node);
    else
        fmt::print("Node {} can be stopped now. Keep its data directory.\n", node);
    return {};
}

Status decommission_node(const NodeClientOptions& options, std::uint64_t node) {
    NodeClient client = TRY(NodeClient::connect(options));
    const std::vector<NodeRow> nodes = TRY(ask_for_nodes(client));
    const bool is_queried = std::ranges::any_of(
        nodes, [&](const NodeRow& row) { return row.is_self && row.node == std::to_string(node); });
    const bool is_convicted = std::ranges::any_of(nodes, [&](const NodeRow& row) {
        return row.state == "convicted" && row.node == std::to_string(node);
    });
    TRY(client.query(fmt::format("ALTER NODE {} REMOVE", node)));
    fmt::print(
        "Node {} has left the cluster. {}\nA replacement node needs a new node number.\n\n", node,
        is_convicted ? "It is proven faulty: stop its process, and keep its data directory and log."
                     : "You can stop its process and delete its data directory.");
    return is_queried ? Status() : print_health(options, client);
}

Status approve_cluster_change(const NodeClientOptions& options, const std::string& id) {
    // The server accepts an approval only if the id is in the text of the statement.
    if (id.find_first_not_of("0123456789abcdef") != id.npos)
        return error(SqlState::kInvalidParameterValue, "invalid proposal id \"{}\"", id)
            .hint("The view aerolith.proposals lists the ids.");
    NodeClient client = TRY(NodeClient::connect(options));
    const NodeClient::Rows rows =
        TRY(client.query(fmt::format("SELECT aerolith.approve('{}')", id)));
    if (const std::string& missing = rows.at(0).at(0); missing != "0")
        fmt::print("The approval is recorded. Missing approvals: {}.\n", missing);
    else
        fmt::print("The proposal has enough approvals, and the change has begun.\n");
    return {};
}

Status change_node(const NodeClientOptions& options, std::uint64_t node, NodeChange change) {
    struct Words {
        const char *statement, *done;
    };
    constexpr Words kWords[] = {
        {"DRAIN",
         "is drained: it leads no Raft group and accepts no new clients; existing sessions "
         "continue"},
        {"RESUME", "accepts clients again and can become a leader"},
        {"QUARANTINE", "is quarantined: the other nodes ignore its messages"},
        {"END QUARANTINE", "is no longer quarantined"},
    };
    const Words& words = kWords[static_cast<std::size_t>(change)];
    NodeClient client = TRY(NodeClient::connect(options));
    TRY(client.query(fmt::format("ALTER NODE {} {}", node, words.statement)));
    fmt::print("Node {} {}.\n\n", node, words.done);
    return print_health(options, client);
}

}  // namespace aerolith
