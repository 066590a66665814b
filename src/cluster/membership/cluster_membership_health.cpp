// Builds the model of the cluster's health from this node's replicas, connections and applied state.
#include "cluster/health/cluster_health.h"
#include "cluster/membership/cluster_membership.h"
#include "cluster/placement/group_plan.h"
#include "cluster/raft/raft_configuration.h"

namespace aerolith {

/// Fills in the state of the voters. `planned_witness` stands in for the report of a witness that is down.
static void observe_voters(GroupHealth& group, RaftNode planned_witness,
                           const ClusterHealth& health,
                           const std::map<RaftNode, NodeProgress>& progress) {
    group.quorum = quorum_of(health.mode, group.voters.size());
    for (const RaftNode voter : group.voters) {
        const auto node = health.nodes.find(voter);
        if (node == health.nodes.end()) continue;
        const bool is_suspended = progress.at(voter).suspended_groups.contains(group.id);
        const bool is_witness = progress.at(voter).witnessed_groups.contains(group.id);
        if (is_witness || voter == planned_witness) group.witnesses.insert(voter);
        if (!node->second.is_reachable) continue;
        if (!is_suspended) group.live.insert(voter);
        if ((is_suspended || is_witness) && voter != planned_witness &&
            group.planned.contains(voter))
            group.is_copying = true;
    }
    if (!group.live.contains(group.leader)) group.leader = 0;
}

Result<ClusterHealth> ClusterMembership::health() const {
    ClusterHealth health;
    health.mode = configuration_.replication.mode;
    const LabelsOfNodes labels = TRY(this->labels());
    const GroupDirectory directory = TRY(GroupDirectory::read(store_));
    const PeerRefusals refused = refusals();
    const std::set<RaftNode> joined = groups_.joined_nodes();
    NodeAdminStates states = TRY(read_admin_states(store_));
    const std::map<RaftNode, Evidence> evidence = replica_.evidence();
    std::set<RaftNode> staying, in_service;
    std::map<RaftNode, NodeProgress> progress;
    for (const auto& [id, own_labels] : labels) {
        progress[id] = host_.progress_of(id);
        const bool is_self = id == configuration_.node;
        const NodeHealth& node = health.nodes[id] = {
            .is_reachable = is_self || (network_.connected(id) && !refused.contains(id)),
            .is_caught_up = is_self || progress[id].is_caught_up,
            .has_joined = joined.contains(id),
            .is_leaving = states[id].decommissioning,
            .is_in_service = states[id] == NodeAdminState() && !evidence.contains(id),
            .is_missing = !is_self && progress[id].is_missing,
            .labels = own_labels};
        health.convicted += evidence.contains(id);
        if (node.is_in_service) in_service.insert(id);
        if (!node.is_leaving) staying.insert(id);
    }

    const RaftStatus system = replica_.status();
    GroupHealth first{kSystemGroup, system.leader, voters_of(system.configuration)};
    std::ranges::set_intersection(first.voters, staying,
                                  std::inserter(first.planned, first.planned.end()));
    first.eligible = in_service;
    observe_voters(first, 0, health, progress);
    health.groups.push_back(std::move(first));

    for (std::uint64_t id = kFirstCommitGroup; directory.find(id); ++id) {
        if (directory.has_ended(id)) continue;
        const GroupSpec& spec = *directory.find(id);
        const auto replica = groups_.find(id);
        const RaftStatus status = replica ? replica->status() : RaftStatus();
        // Without a leader, a node outside the group knows at best the configuration at which it left.
        const bool knows_voters = status.leader != 0 || spec.voters.empty();
        GroupHealth group{id, status.leader,
                          knows_voters ? voters_of(status.configuration) : spec.voters};
        group.planned = spec.members.empty() ? staying : spec.planned_voters();
        // This node has not heard of a new group's first election yet.
        if (group.voters.empty()) group.voters = group.planned;
        // A follower can learn that a node has left the cluster before it learns that the node has left the group.
        if (status.leader != configuration_.node && health.nodes.contains(status.leader) &&
            health.nodes.at(status.leader).is_reachable)
            for (const RaftNode voter : std::set(group.voters))
                if (!health.nodes.contains(voter) && TRY(was_removed(voter)))
                    group.voters.erase(voter);
        group.eligible = nodes_for_policy(spec.policy, in_service, labels);
        if (spec.state == GroupSpec::State::kActive && !spec.policy.is_reference())
            group.replicas = spec.policy.replicas;
        group.is_vacant = spec.is_vacant;
        observe_voters(group, spec.witness, health, progress);
        if (group.is_down()) group.leader = 0;  // an announcement may still name one
        health.groups.push_back(std::move(group));
    }
    return health;
}

Result<MemberPlan> ClusterMembership::member_plan() const {
    const ClusterHealth health = TRY(this->health());
    const PlacementMembers nodes = health.placement_members();
    MemberPlan plan{nodes.all, {}, TRY(GroupDirectory::read(store_)).members(), nodes.leaving};
    for (const auto& [id, node] : health.nodes) {
        if (!node.is_reachable)
            plan.unreachable.insert(id);
        else if (nodes.take.contains(id) && !host_.is_shutting_down(id))
            plan.able.insert(id);
    }
    return plan;
}

}  // namespace aerolith
