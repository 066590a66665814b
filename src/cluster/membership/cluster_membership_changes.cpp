#include "cluster/commands/list.h"
#include "cluster/health/cluster_health.h"
#include "cluster/membership/cluster_membership.h"
#include "cluster/placement/system_voters.h"
#include "cluster/raft/raft_configuration.h"
#include "runtime/timeout_scale.h"
#include "storage/encoding/fields.h"

namespace aerolith {

namespace {

constexpr std::chrono::seconds kHandOver{5}, kConfirmRelease{1};

Status check_keeps_predecessor(RaftNode node, const NodeLabels& changes, MvccStore& store) {
    const std::string_view wanted = label_of(changes, kReplacesLabel);
    LabelsOfNodes all = TRY(read_labels(store));
    if (wanted.empty() || wanted == label_of(all[node], kReplacesLabel)) return {};
    return error(SqlState::kInvalidParameterValue, "only a new node can get the label \"{}\"",
                 kReplacesLabel)
        .hint("Pass the label to `aerolith cluster join`.");
}

}  // namespace

Error ClusterMembership::another_change() {
    return Error(SqlState::kCannotConnectNow, "another cluster change is in progress");
}

Error ClusterMembership::not_leader_error() {
    return Error(SqlState::kCannotConnectNow, "the contacted node is not the leader");
}

Result<bool> ClusterMembership::was_removed(RaftNode node) const {
    return is_removed_member(store_, node);
}

Error ClusterMembership::removed_before(RaftNode node) {
    return error(SqlState::kObjectNotInPrerequisiteState,
                 "node {} has been removed from the cluster", node)
        .hint("Node numbers cannot be reused. Choose another number.");
}

Status ClusterMembership::check_known(RaftNode node) const {
    if (TRY(members()).contains(node)) return {};
    return error(SqlState::kInvalidParameterValue, "node {} is not in the cluster", node);
}

Status ClusterMembership::ask(RaftNode node, std::string request, Deadline deadline,
                              CancelToken* cancel) {
    TRY(network_.call(node, PeerService::kMembers, std::move(request), deadline, cancel));
    return {};
}

Status ClusterMembership::request_leadership_transfer(std::uint64_t group, RaftNode leader,
                                                      RaftNode to, Deadline deadline,
                                                      CancelToken* cancel) {
    if (leader == replica_.self()) return hand_over(group, to, cancel);
    return ask(leader,
               group == kSystemGroup
                   ? encode_fields(MemberRequest::kHandOver, to)
                   : encode_fields(MemberRequest::kTransferGroupLeadership, group, to),
               deadline, cancel);
}

Status ClusterMembership::check_may_begin_empty(RaftNode node) const {
    // A standby has voted before, and may be a voter in other groups.
    if (!is_voter(with_standbys_as_voters(replica_.status().configuration), node)) return {};
    return error(SqlState::kObjectInUse,
                 "node {} cannot join: it is already a voter but has lost its data", node)
        .detail("Join with a new node number, and then decommission the old number.");
}

Status ClusterMembership::take_in(RaftNode node, const std::string& address, bool begins_empty,
                                  const NodeLabels& labels, std::string_view approval) {
    // A founder must first record the cluster version and its own membership.
    if (!leads() || !TRY(members()).contains(configuration_.node)) return not_leader_error();
    if (TRY(was_removed(node))) return removed_before(node);
    if (TRY(governance_.authorize_join(node, address, approval)) && begins_empty)
        TRY(write_labels(node, labels));
    return write_down(node, address);
}

Status ClusterMembership::confirm_release(std::uint64_t group, RaftNode node) const {
    const auto replica = groups_.find(group);
    if (!replica || replica->leadership().leader != replica->self()) return not_leader_error();
    {
        // With an older plan, this leader could still start to promote the node.
        const std::lock_guard lock(followed_mutex_);
        const auto members = followed_.group_members.find(group);
        if (!followed_.leaving.contains(node) ||
            (members != followed_.group_members.end() && members->second.contains(node)))
            return another_change();
    }
    // The replica's thread answers after the changes that older plans have requested.
    struct Answer {
        Event given;
        RaftStatus status;
    };
    const auto answer = std::make_shared<Answer>();
    replica->request(
        [answer](RaftCore& core) {
            answer->status = core.status();
            return RaftUpdate();
        },
        [answer](RaftOutcome) { answer->given.set(); });
    (void)wait(answer->given, Deadline::after(kConfirmRelease * failure_timeout_scale), nullptr);
    if (!answer->given.is_set() || answer->status.state != RaftState::kLeader)
        return not_leader_error();
    const RaftStatus& status = answer->status;
    if (status.uncommitted_configuration != 0 || status.promoting == node ||
        is_voter(status.configuration, node))
        return another_change();
    return {};
}

/// The model can be out of date, and does not distinguish committed configurations, so the leaders are asked too.
Status ClusterMembership::check_released(RaftNode node) {
    const ClusterHealth health = TRY(this->health());
    if (!health.nodes.contains(node) || !health.groups_that_need(node).empty())
        return another_change();
    for (const GroupHealth& group : health.groups) {
        if (group.id != kSystemGroup && (group.is_down() || health.is_abandoned(group))) continue;
        if (group.leader == 0) return not_leader_error();
        if (group.leader == replica_.self())
            TRY(confirm_release(group.id, node));
        else
            TRY(ask(group.leader, encode_fields(MemberRequest::kConfirmRelease, group.id, node),
                    Deadline::after(kConfirmRelease * failure_timeout_scale)));
    }
    return standing(node).decommissioning ? Status() : Status(another_change());
}

/// Erasing the address comes last, because the other nodes then stop dialling the node.
Status ClusterMembership::remove(RaftNode node) {
    if (!leads()) return not_leader_error();
    if (deciding_.exchange(true)) return another_change();
    Status removed = check_released(node);
    if (removed.ok()) removed = write_down(node, {});
    deciding_.store(false);
    return removed;
}

Status ClusterMembership::check_change(RaftNode node, AdminStateChange change) const {
    TRY(check_known(node));
    if (change == AdminStateChange::kQuarantine) return check_quarantine(node);
    if (change == AdminStateChange::kDrain) return check_drain(node);
    if (change != AdminStateChange::kDecommission || standing(node).decommissioning) return {};
    const ClusterHealth health = TRY(this->health());
    TRY(health.check_decommission(node));
    return check_drain(node);
}

Status ClusterMembership::stand(RaftNode node, AdminStateChange change) {
    if (!leads()) return not_leader_error();
    if (deciding_.exchange(true)) return another_change();
    Status done = check_change(node, change);
    const NodeAdminState before = standing(node);
    const NodeAdminState after = changed(before, change);
    if (done.ok() && before != after)
        done = governance_.log_change(encode_entry(SetAdminState{node, after}));
    deciding_.store(false);
    return done;
}

Status ClusterMembership::label(RaftNode node, const NodeLabels& changes) {
    if (!leads()) return not_leader_error();
    if (deciding_.exchange(true)) return another_change();
    Status done = check_known(node);
    if (done.ok()) done = check_keeps_predecessor(node, changes, store_);
    if (done.ok()) done = write_labels(node, changes);
    deciding_.store(false);
    return done;
}

Status ClusterMembership::request_key_change(RaftNode leader, RaftNode node, const PublicKey& key,
                                             Deadline deadline, CancelToken* cancel) {
    if (leader != replica_.self())
        return ask(leader, encode_fields(MemberRequest::kReplaceKey, node, MemberKey{key}),
                   deadline, cancel);
    // A new leader must present the last quorum certificate, which the old key may have signed.
    if (replica_.replication() == ReplicationMode::kByzantine)
        return not_supported("a new key under the same node number in byzantine mode")
            .hint(fmt::format(
                "Set up a successor with `aerolith cluster join --label replaces={}`, and have "
                "the operators approve it. With fewer than four members, add a node and remove "
                "the old one.",
                node));
    const auto replace = [&]() -> Status {
        const AddressBook all = TRY(members());
        if (!all.contains(node))
            return error(SqlState::kInvalidParameterValue, "node {} is not in the cluster", node);
        if (TRY(read_member_key(store_, node)) == key) return {};
        Error refused = error(SqlState::kObjectNotInPrerequisiteState,
                              "cannot replace the key of node {}", node);
        // The evidence could no longer be verified.
        if (replica_.evidence().contains(node))
            return std::move(refused).detail("The node is proven to be Byzantine.");
        // A node that has missed the change could not catch up while `node` is the leader.
        for (const auto& [other, address] : all) {
            if (other != node && other != leader && !network_.connected(other))
                return std::move(refused)
                    .detail(fmt::format("Node {} is not connected.", other))
                    .hint("Start that node, or remove it from the cluster.");
        }
        return replica_.propose_and_wait(
            encode_entry(SetMember{node, to_string(all.at(node)), MemberKey{key}}));
    };
    if (!leads()) return not_leader_error();
    if (deciding_.exchange(true)) return another_change();
    Status done = replace();
    deciding_.store(false);
    return done;
}

Status ClusterMembership::write_labels(RaftNode node, const NodeLabels& changes) {
    LabelsOfNodes all = TRY(read_labels(store_));
    const NodeLabels& before = all[node];
    const NodeLabels after = changed(before, changes);
    if (before == after) return {};
    TRY(parse_labels(to_string(after)));
    return governance_.log_change(encode_entry(SetLabels{node, to_string(after)}));
}

Status ClusterMembership::hand_over(std::uint64_t group, RaftNode to, CancelToken* cancel) {
    const auto replica = groups_.find(group);
    if (!replica || replica->leadership().leader != replica->self()) return not_leader_error();
    struct Answer {
        Event given;
        RaftOutcome outcome = RaftOutcome::kStopped;
    };
    auto answer = std::make_shared<Answer>();
    replica->transfer_leadership(to, [answer](RaftOutcome outcome) {
        answer->outcome = outcome;
        answer->given.set();
    });
    if (wait(answer->given, Deadline::after(kHandOver * failure_timeout_scale), cancel) ==
        WaitResult::kCancelled)
        return cancel->error();
    if (!answer->given.is_set()) return not_leader_error();
    if (answer->outcome == RaftOutcome::kOk) return {};
    if (answer->outcome != RaftOutcome::kRefused) return not_leader_error();
    return error(SqlState::kObjectNotInPrerequisiteState,
                 "cannot transfer leadership to node {}: it is not a voter in the group", to)
        .hint("Choose a node that aerolith.replicas shows as a voter.");
}

}  // namespace aerolith
