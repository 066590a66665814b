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

    bool is_kept_out() const { return state == "quarantined" || state == "convicted"; }
    std::string remarks() const {
        std::string text;
        for (auto [holds, word] :
             {std::pair(is_leader, "leader"), std::pair(is_self, "the one asked"),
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
        "only {} of them {} there, as the one asked sees it, and {} are needed.\n"
        "Nothing is written until they are: start them, or mend the network.\n"
        "To read what this node has:    PGOPTIONS='-c read_from=local' psql ...\n"
        "If they are gone for good:     aerolith cluster recover --help\n",
        there, there == 1 ? "is" : "are", voters / 2 + 1);
}

void print_meaning(const std::vector<NodeRow>& nodes) {
    std::size_t voters = 0, there = 0, kept_out = 0;
    bool has_leader = false;
    for (const NodeRow& node : nodes) {
        has_leader = has_leader || node.is_leader;
        if (node.role != "voter") continue;
        ++voters;
        kept_out += node.is_kept_out();
        there += node.connected && !node.is_kept_out();
    }
    fmt::print("\n{} voter{}: ", voters, voters == 1 ? "" : "s");
    if (there <= voters / 2) return print_lost_majority(there, voters);
    const std::size_t spared = there - (voters / 2 + 1);
    if (spared > 0)
        fmt::print("the cluster goes on while no more than {} {} {} lost.\n", spared,
                   there == voters ? "of them" : "more", spared == 1 ? "is" : "are");
    else if (there == voters)
        fmt::print("no node may be lost; with three, one may.\n");
    else
        fmt::print("while {} {}, no other may be lost.\n",
                   voters - there == 1 ? "one is" : "some are", kept_out > 0 ? "kept out" : "away");
    if (!has_leader) fmt::print("The one asked knows no leader just now.\n");
    for (const NodeRow& node : nodes)
        if (!node.connected && !node.is_kept_out())
            fmt::print(
                "Node {} is not connected. If it does not come back: a new node in its place, "
                "then\n"
                "  aerolith cluster decommission --node {}\n",
                node.node, node.node);
}

}  // namespace

Status print_cluster_status(const NodeClientOptions& options) {
    NodeClient client = TRY(NodeClient::connect(options));
    const std::vector<NodeRow> nodes = TRY(ask_for_nodes(client));
    if (nodes.size() == 1 && nodes.front().role == "alone") {
        fmt::print(
            "This database stands alone. To make it the first node of a cluster, stop it, then\n"
            "  aerolith cluster init --data-dir DATA --cluster NAME --listen HOST:PORT\n");
        return {};
    }
    if (std::ranges::none_of(nodes, &NodeRow::is_leader) &&
        !TRY(client.query(kRemovedQuery)).empty()) {
        fmt::print(
            "The node asked has been removed from its cluster: ask another one.\n"
            "This one may be stopped, and its data directory removed.\n");
        return {};
    }
    print_nodes(nodes);
    print_meaning(nodes);
    return {};
}

Status decommission_node(const NodeClientOptions& options, std::uint64_t node) {
    NodeClient client = TRY(NodeClient::connect(options));
    TRY(client.query("SELECT aerolith.remove_node($1)", {std::to_string(node)}));
    fmt::print(
        "Node {} has left the cluster. Its process may be stopped and its data directory removed; "
        "a "
        "node in its place needs a number of its own.\n\n",
        node);
    const std::vector<NodeRow> nodes = TRY(ask_for_nodes(client));
    print_nodes(nodes);
    print_meaning(nodes);
    return {};
}

Status change_node(const NodeClientOptions& options, std::uint64_t node, NodeChange change) {
    struct Words {
        const char *statement, *done;
    };
    constexpr Words kWords[] = {
        {"DRAIN", "leads nothing and takes no new clients; those that it has go on"},
        {"RESUME", "takes clients again, and leads when its turn comes"},
        {"QUARANTINE", "is not listened to by the others any more"},
        {"END QUARANTINE", "is listened to again"},
    };
    const Words& words = kWords[static_cast<std::size_t>(change)];
    NodeClient client = TRY(NodeClient::connect(options));
    TRY(client.query(fmt::format("ALTER NODE {} {}", node, words.statement)));
    fmt::print("Node {} {}.\n\n", node, words.done);
    const std::vector<NodeRow> nodes = TRY(ask_for_nodes(client));
    print_nodes(nodes);
    print_meaning(nodes);
    return {};
}

}  // namespace aerolith
