#include "cluster/health/cluster_health.h"

#include <fmt/ranges.h>

#include <algorithm>

#include "cluster/placement/system_voters.h"
#include "cluster/raft/raft_guards.h"
#include "cluster/shards/shard_map.h"

namespace aerolith {

static std::string group_name(const GroupHealth& group) {
    return group.id == kSystemGroup ? "the system group" : fmt::format("commit group {}", group.id);
}

static std::string node_list(const std::set<RaftNode>& nodes) {
    return fmt::format("node{} {}", nodes.size() == 1 ? "" : "s", fmt::join(nodes, ", "));
}

static std::set<RaftNode> nodes_except(std::set<RaftNode> nodes, const std::set<RaftNode>& others) {
    for (const RaftNode other : others) nodes.erase(other);
    return nodes;
}

/// Returns whether `node` is a member that is not being decommissioned.
static bool is_staying(const ClusterHealth& health, RaftNode node) {
    const auto found = health.nodes.find(node);
    return found != health.nodes.end() && !found->second.is_leaving;
}

int GroupHealth::fault_tolerance() const {
    const auto votes = static_cast<int>(live.size()) - static_cast<int>(quorum);
    return std::min(votes, static_cast<int>(nodes_except(live, witnesses).size()) - 1);
}

std::string_view GroupHealth::state() const {
    if (is_vacant) return "vacant";
    if (is_down()) return "down";
    if (live != voters || nodes_except(voters, witnesses).size() < replicas)
        return "under-replicated";
    return planned != voters || is_copying ? "rebalancing" : "healthy";
}

const GroupHealth* ClusterHealth::find(std::uint64_t group) const {
    const auto found = std::ranges::find(groups, group, &GroupHealth::id);
    return found == groups.end() ? nullptr : &*found;
}

int ClusterHealth::fault_tolerance() const {
    int lowest = groups.front().fault_tolerance();
    for (const GroupHealth& group : groups)
        if (!group.is_vacant) lowest = std::min(lowest, group.fault_tolerance());
    return lowest;
}

PlacementMembers ClusterHealth::placement_members() const {
    PlacementMembers members;
    for (const auto& [id, node] : nodes) {
        const bool takes = node.has_joined && node.is_in_service && !node.is_missing;
        members.all.insert(id);
        members.labels[id] = node.labels;
        if (takes) members.take.insert(id);
        if (!node.is_reachable || !node.is_caught_up) members.behind.insert(id);
        if (takes && node.is_reachable && !node.is_caught_up) members.catching_up.insert(id);
        if (node.is_leaving) members.leaving.insert(id);
    }
    return members;
}

Result<std::string> ClusterHealth::check_ready() const {
    if (groups.front().leader == 0)
        return Error(SqlState::kCannotConnectNow, "this node has no known leader");
    std::string lines;
    for (const GroupHealth& group : groups)
        if (group.id != kSystemGroup && !group.is_vacant && group.is_down())
            lines += group_name(group) + " is down\n";
    return lines;
}

Status ClusterHealth::check_stop(RaftNode node) const {
    for (GroupHealth group : groups) {
        // The node could become the only voter between the check and its stop.
        if (group.planned == std::set{node} && !group.voters.contains(node))
            group.voters = group.live = group.planned;
        if (group.is_vacant || !group.voters.contains(node)) continue;
        std::erase_if(group.live, [&](RaftNode voter) {
            return voter == node || !nodes.at(voter).is_caught_up;
        });
        if (!group.is_down()) continue;
        Error refused = error(SqlState::kObjectNotInPrerequisiteState,
                              "node {} cannot be stopped now: {} would be unavailable", node,
                              group_name(group));
        group.live.insert(node);
        const std::set<RaftNode> missing = nodes_except(group.voters, group.live);
        if (missing.empty())
            return std::move(refused)
                .detail(fmt::format("The group has only {}.", node_list(group.voters)))
                .hint(group.id == kSystemGroup
                          ? "Add nodes until the cluster has three."
                          : "Raise the option \"replicas\" of the tables that "
                            "aerolith.relation_groups lists for this group, or drain the node if "
                            "another can take their rows.");
        return std::move(refused)
            .detail(fmt::format("Of its {}, these are down or still catching up: {}.",
                                node_list(group.voters), fmt::join(missing, ", ")))
            .hint("Start those nodes, wait until they have caught up, and check again.");
    }
    return {};
}

/// Checks that the system group keeps three voters and a quorum without `node`.
static Status check_remaining_voters(const ClusterHealth& health, RaftNode node) {
    std::size_t remaining = 0, reachable = 0;
    for (const auto& [id, other] : health.nodes) {
        if (id == node || !other.has_joined || other.is_leaving) continue;
        ++remaining;
        reachable += other.is_reachable;
    }
    Error refused =
        error(SqlState::kObjectNotInPrerequisiteState, "node {} cannot be removed", node);
    if (!RaftGuards().may_reduce_voters(remaining + health.nodes.at(node).has_joined, remaining))
        return std::move(refused)
            .detail(fmt::format(
                "The cluster would be left with {} voting node{}; the minimum is three.", remaining,
                remaining == 1 ? "" : "s"))
            .hint(
                "Add a replacement node first, and wait until aerolith.nodes shows it as a voter.");
    const std::size_t voters = health.mode == ReplicationMode::kByzantine
                                   ? remaining
                                   : std::min(remaining, kMaxSystemVoters);
    if (reachable >= quorum_of(health.mode, voters)) return {};
    return std::move(refused)
        .detail(fmt::format("Only {} of the {} remaining nodes are reachable, which is no quorum.",
                            reachable, remaining))
        .hint("Start the nodes that are down, or remove them first.");
}

Status ClusterHealth::check_decommission(RaftNode node) const {
    for (const GroupHealth& group : groups) {
        if (group.is_vacant || !group.voters.contains(node)) continue;
        Error refused =
            error(SqlState::kObjectNotInPrerequisiteState, "node {} cannot be removed", node);
        if (group.is_down())
            return std::move(refused)
                .detail(fmt::format("It is a member of {}, which is down: it lacks {}.",
                                    group_name(group),
                                    node_list(nodes_except(group.voters, group.live))))
                .hint(
                    "Start those nodes, and keep their data directories. If they are lost, see "
                    "`aerolith cluster repair --help`.");
        const std::set<RaftNode> copies = nodes_except(group.voters, group.witnesses);
        if (group.id == kSystemGroup || !copies.contains(node)) continue;
        std::set<RaftNode> remaining = group.eligible;
        for (const RaftNode other : copies)
            if (is_staying(*this, other)) remaining.insert(other);
        remaining.erase(node);
        // The copy of a node that is down is lost already.
        const bool loses_replica = nodes.at(node).is_reachable &&
                                   remaining.size() < std::min(group.replicas, copies.size());
        if (remaining.empty() || loses_replica)
            return std::move(refused)
                .detail(fmt::format("No other node can take its replica of {}.", group_name(group)))
                .hint(
                    "Add, label or resume a node, or change the options \"replicas\" and "
                    "\"placement\" of the tables that aerolith.relation_groups lists for this "
                    "group.");
    }
    return check_remaining_voters(*this, node);
}

bool ClusterHealth::is_indispensable(RaftNode node) const {
    return std::ranges::any_of(groups, [&](GroupHealth group) {
        if (group.id == kSystemGroup || group.is_vacant || !group.voters.contains(node))
            return false;
        group.live = nodes_except(group.voters, {node});
        return group.is_down();
    });
}

bool ClusterHealth::is_abandoned(const GroupHealth& group) const {
    const auto stays = [&](RaftNode node) { return is_staying(*this, node); };
    return group.is_vacant &&
           (group.is_down() ||
            std::ranges::none_of(nodes_except(group.planned, group.witnesses), stays));
}

std::vector<const GroupHealth*> ClusterHealth::groups_that_need(RaftNode node) const {
    std::vector<const GroupHealth*> needing;
    for (const GroupHealth& group : groups) {
        // A former voter can be the source of a copy that is still under way.
        const bool may_copy_from_node =
            group.is_copying && (nodes.at(node).is_reachable || group.is_down());
        if (!is_abandoned(group) &&
            (group.voters.contains(node) || group.planned.contains(node) || may_copy_from_node))
            needing.push_back(&group);
    }
    return needing;
}

std::string ClusterHealth::describe_needs(RaftNode node) const {
    constexpr std::size_t kMaxNamed = 4;
    const std::vector<const GroupHealth*> needing = groups_that_need(node);
    std::vector<std::string> clauses;
    for (const GroupHealth* group : needing) {
        if (clauses.size() == kMaxNamed) {
            clauses.push_back(
                fmt::format("{} more groups use the node", needing.size() - kMaxNamed));
            break;
        }
        const std::set<RaftNode> incoming = nodes_except(group->planned, group->voters);
        std::set<RaftNode> absent = incoming;
        std::erase_if(absent, [&](RaftNode other) {
            return !nodes.contains(other) || nodes.at(other).is_reachable;
        });
        std::string clause = group_name(*group);
        if (group->is_down())
            clause += " is down";
        else if (group->planned.contains(node) &&
                 nodes_except(group->eligible, group->planned).empty())
            clause += " has no node to move to, so add, label or resume one";
        else if (!incoming.empty())
            clause += " is being copied to " + node_list(incoming);
        else
            clause += group->is_copying ? " is being copied" : " is changing its members";
        if (!absent.empty())
            clause += fmt::format(" (not connected, so start or remove {})", node_list(absent));
        clauses.push_back(std::move(clause));
    }
    return fmt::format("{}", fmt::join(clauses, "; "));
}

}  // namespace aerolith
