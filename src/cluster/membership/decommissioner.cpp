#include "cluster/membership/decommissioner.h"

#include "cluster/health/cluster_health.h"
#include "cluster/raft/raft_configuration.h"

namespace aerolith {

Decommissioner::Removal::Removal(RaftNode node)
    : job(jobs().begin("node removal", fmt::format("node {}", node))) {
    job.set_cancel_token(cancel);
}

Status Decommissioner::advance(RaftNode node, Removal& removal) {
    if (removal.cancel.is_cancelled()) {
        Status resumed = membership_.request_admin_state_change(
            replica_.self(), node, AdminStateChange::kResume, Deadline::never(), nullptr);
        // A cancellation that lacks approvals must not stall an approved removal.
        if (resumed.ok() || resumed.error().state() != SqlState::kObjectNotInPrerequisiteState)
            return resumed;
    }
    const ClusterHealth health = TRY(membership_.health());
    if (!health.nodes.contains(node)) return {};
    const std::size_t needing = health.groups_that_need(node).size();
    removal.total = std::max(removal.total, needing);
    removal.job.progress(removal.total - needing, removal.total);
    return needing == 0 ? membership_.remove(node) : Status();
}

/// Starts the removal of each member whose successor has become a voter.
static Status remove_replaced_nodes(ClusterMembership& membership, const RaftReplica& system) {
    if (system.replication() != ReplicationMode::kByzantine) return {};
    for (const auto& [successor, labels] : TRY(membership.labels())) {
        if (!labels.contains(kReplacesLabel)) continue;
        const RaftNode old = replaced_node(to_string(labels));
        const NodeAdminState standing = membership.standing(old);
        if (standing.quarantined && !standing.decommissioning && membership.check_known(old).ok() &&
            is_voter(system.status().configuration, successor))
            TRY(membership.request_admin_state_change(
                system.self(), old, AdminStateChange::kDecommission, Deadline::never(), nullptr));
    }
    return {};
}

Status Decommissioner::run() {
    const bool leads = replica_.leadership().leader == replica_.self();
    Status outcome;
    if (leads) {
        outcome = remove_replaced_nodes(membership_, replica_);
        for (const RaftNode node : membership_.leaving_nodes()) {
            Status advanced = advance(node, removals_.try_emplace(node, node).first->second);
            if (!advanced.ok()) outcome = std::move(advanced);
        }
    }
    for (auto each = removals_.begin(); each != removals_.end();) {
        auto& [node, removal] = *each;
        if (TRY(membership_.was_removed(node))) {
            removal.job.finish();
        } else if (!membership_.standing(node).decommissioning) {
            removal.job.finish(Error(SqlState::kQueryCanceled, "the node was returned to service"));
        } else if (!leads) {
            removal.job.finish(Error(SqlState::kQueryCanceled,
                                     "the next leader continues the removal as a new job"));
        } else {
            ++each;
            continue;
        }
        each = removals_.erase(each);
    }
    return outcome;
}

}  // namespace aerolith
