#include "server/cluster/cluster_report.h"

#include <fmt/format.h>

#include <algorithm>

namespace aerolith {

namespace {

constexpr const char* kNodesQuery =
    "SELECT node, coalesce(address, ''), role, is_leader, is_self, connected, state, "
    "labels FROM aerolith.nodes ORDER BY node";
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

void print_lost_majority(std::size_t there, std::size_t voters) {
    fmt::print(
        "only {} of them {} reachable from the queried node, and {} are needed.\n"
        "Writes are blocked until then: start the missing nodes, or repair the network.\n"
        "To read this node's local data:  PGOPTIONS='-c read_from=local' psql ...\n"
        "If they are permanently lost:    aerolith cluster recover --help\n",
        there, there == 1 ? "is" : "are", voters / 2 + 1);
}

void print_fault_tolerance(const std::vector<NodeRow>& nodes) {
    std::size_t voters = 0, there = 0, kept_out = 0;
    bool has_leader = false;
    for (const NodeRow& node : nodes) {
        has_leader = has_leader || node.is_leader;
        if (node.role != "voter") continue;
        ++voters;
        kept_out += node.is_excluded();
        there += node.connected && !node.is_excluded();
    }
    fmt::print("\n{} voter{}: ", voters, voters == 1 ? "" : "s");
    if (there <= voters / 2) return print_lost_majority(there, voters);
    const std::size_t spared = there - (voters / 2 + 1);
    if (spared > 0)
        fmt::print("the cluster stays available if no more than {} {} {} lost.\n", spared,
                   there == voters ? "of them" : "more", spared == 1 ? "is" : "are");
    else if (there == voters)
        fmt::print("the cluster cannot tolerate a node failure; three voters tolerate one.\n");
    else
        fmt::print("while {} {}, the cluster cannot tolerate another failure.\n",
                   voters - there == 1 ? "one is" : "some are",
                   kept_out > 0 ? "excluded" : "unreachable");
    if (!has_leader) fmt::print("The queried node currently knows of no leader.\n");
    for (const NodeRow& node : nodes)
        if (!node.connected && !node.is_excluded())
            fmt::print(
                "Node {} is not connected. If it does not come back, add a replacement node and "
                "run\n"
                "  aerolith cluster decommission --node {}\n",
                node.node, node.node);
}

}  // namespace

Status print_cluster_status(const NodeClientOptions& options) {
    NodeClient client = TRY(NodeClient::connect(options));
    const std::vector<NodeRow> nodes = TRY(ask_for_nodes(client));
    if (nodes.size() == 1 && nodes.front().role == "standalone") {
        fmt::print(
            "This is a standalone server. To make it the first node of a cluster, stop it and run\n"
            "  aerolith cluster init --data-dir DATA --cluster NAME --listen HOST:PORT\n");
        return {};
    }
    if (std::ranges::none_of(nodes, &NodeRow::is_leader) &&
        !TRY(client.query(kRemovedQuery)).empty()) {
        fmt::print(
            "The queried node has been removed from its cluster: connect to another node.\n"
            "You can stop this node and delete its data directory.\n");
        return {};
    }
    print_nodes(nodes);
    print_fault_tolerance(nodes);
    return {};
}

Status decommission_node(const NodeClientOptions& options, std::uint64_t node) {
    NodeClient client = TRY(NodeClient::connect(options));
    TRY(client.query("SELECT aerolith.remove_node($1)", {std::to_string(node)}));
    fmt::print(
        "Node {} has left the cluster. You can stop its process and delete its data directory.\n"
        "A replacement node needs a new node number.\n\n",
        node);
    const std::vector<NodeRow> nodes = TRY(ask_for_nodes(client));
    print_nodes(nodes);
    print_fault_tolerance(nodes);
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
    const std::vector<NodeRow> nodes = TRY(ask_for_nodes(client));
    print_nodes(nodes);
    print_fault_tolerance(nodes);
    return {};
}

}  // namespace aerolith
