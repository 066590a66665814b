// Administrative states and labels of nodes, and the peers that this node rejects.
#include <fmt/ranges.h>

#include "cluster/health/cluster_health.h"
#include "cluster/membership/cluster_membership.h"
#include "cluster/raft/raft_configuration.h"
#include "cluster/shards/shard_map.h"
#include "storage/encoding/fields.h"

namespace aerolith {

NodeAdminState ClusterMembership::standing(RaftNode node) const {
    const Result<NodeAdminStates> standings = read_admin_states(store_);
    if (!standings.ok()) return {};
    const auto found = standings->find(node);
    return found == standings->end() ? NodeAdminState() : found->second;
}

std::set<RaftNode> ClusterMembership::leaving_nodes() const {
    std::set<RaftNode> leaving;
    const Result<NodeAdminStates> standings = read_admin_states(store_);
    if (!standings.ok()) return leaving;
    for (const auto& [node, standing] : *standings) {
        const Result<bool> removed = was_removed(node);
        if (standing.decommissioning && removed.ok() && !*removed) leaving.insert(node);
    }
    return leaving;
}

bool ClusterMembership::may_lead(RaftNode node) const {
    return standing(node) == NodeAdminState() && !replica_.evidence().contains(node);
}

/// A removed node is accepted until it has left every group, because it may still have to transfer leaderships.
PeerRefusals ClusterMembership::refusals() const {
    PeerRefusals refusals;
    auto states = store_.iterate_state(state_names::kMemberPrefix);
    for (states->seek(state_names::kMemberPrefix); states->valid(); states->next()) {
        const std::string_view name = states->key().substr(state_names::kMemberPrefix.size());
        if (name.size() != 8 || !states->value().empty()) continue;
        const auto node = load_big<RaftNode>(name.data());
        if (!in_any_group(node)) refusals[node] = PeerRefusal::kRemoved;
    }
    if (const Result<NodeAdminStates> standings = read_admin_states(store_); standings.ok()) {
        for (const auto& [node, standing] : *standings) {
            if (standing.quarantined && !has_ended(node))
                refusals.emplace(node, PeerRefusal::kQuarantined);
        }
    }
    for (const auto& [node, evidence] : replica_.evidence())
        refusals.insert_or_assign(node, PeerRefusal::kConvicted);
    if (const Result<std::set<RaftNode>> accused = replica_.accused(); accused.ok()) {
        for (const RaftNode node : *accused)
            refusals.insert_or_assign(node, PeerRefusal::kConvicted);
    }
    refusals.erase(configuration_.node);
    return refusals;
}

/// Returns the voters of the system group that are reachable from this node and not rejected.
std::vector<RaftNode> ClusterMembership::reachable_voters() const {
    const PeerRefusals refused = refusals();
    std::vector<RaftNode> nodes;
    for (const RaftMember& member : replica_.status().configuration) {
        if (member.role != RaftRole::kVoter || refused.contains(member.id)) continue;
        if (member.id == replica_.self() || network_.connected(member.id))
            nodes.push_back(member.id);
    }
    return nodes;
}

Status ClusterMembership::check_drain(RaftNode node) const {
    for (const RaftNode other : reachable_voters()) {
        if (other != node && may_lead(other)) return {};
    }
    return error(SqlState::kObjectNotInPrerequisiteState, "node {} cannot be drained", node)
        .detail(
            "No other voting node could become leader: each is draining, quarantined or "
            "unreachable.");
}

Status ClusterMembership::check_quarantine(RaftNode node) const {
    const ClusterHealth health = TRY(this->health());
    for (GroupHealth group : health.groups) {
        // A faulty node must not escape its quarantine by storing the only copy of a table.
        if (!group.voters.contains(node) ||
            (group.id != kSystemGroup &&
             (group.is_vacant || group.is_down() || group.voters.size() < 3)))
            continue;
        group.live.erase(node);
        if (group.live.size() >= group.quorum) continue;
        const std::set<RaftNode>& left = group.live;
        return error(SqlState::kObjectNotInPrerequisiteState, "node {} cannot be put in quarantine",
                     node)
            .detail(fmt::format(
                "A quorum{} needs {} of the {} voting nodes, and only {} would be left: {}.",
                group.id == kSystemGroup ? "" : fmt::format(" of commit group {}", group.id),
                group.quorum, group.voters.size(), left.size(),
                left.empty() ? "none" : fmt::to_string(fmt::join(left, ", "))))
            .hint("Restart the unavailable nodes or add a node first.");
    }
    return {};
}

Status ClusterMembership::request_admin_state_change(RaftNode leader, RaftNode node,
                                                     AdminStateChange change, Deadline deadline,
                                                     CancelToken* cancel) {
    if (leader == replica_.self()) return stand(node, change);
    return ask(leader, encode_fields(MemberRequest::kSetAdminStateRequest, node, change), deadline,
               cancel);
}

Status ClusterMembership::request_label_change(RaftNode leader, RaftNode node,
                                               const NodeLabels& changes, Deadline deadline,
                                               CancelToken* cancel) {
    if (leader == replica_.self()) return label(node, changes);
    return ask(leader, encode_fields(MemberRequest::kLabel, node, to_string(changes)), deadline,
               cancel);
}

Result<LabelsOfNodes> ClusterMembership::labels() const {
    LabelsOfNodes labels;
    for (const auto& [node, address] : TRY(members())) labels[node];
    for (auto& [node, given] : TRY(read_labels(store_))) {
        if (const auto found = labels.find(node); found != labels.end())
            found->second = std::move(given);
    }
    return labels;
}

}  // namespace aerolith
