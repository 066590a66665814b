#include "cluster/membership/cluster_administration.h"

#include "cluster/commands/list.h"
#include "cluster/health/cluster_health.h"
#include "cluster/membership/cluster_version.h"
#include "cluster/raft/raft_configuration.h"
#include "cluster/shards/shard_map.h"
#include "runtime/jobs.h"
#include "runtime/timeout_scale.h"

namespace aerolith {

namespace {

constexpr std::chrono::seconds kTransferLimit{5};
constexpr std::chrono::seconds kRemovalLimit{10};
constexpr std::chrono::seconds kStandingLimit{10};
constexpr std::chrono::seconds kSeenLimit{2};
constexpr std::chrono::seconds kReplicationLimit{30};
constexpr std::chrono::seconds kStepDownLimit{2};
/// Retry interval. A leadership transfer to a slow node expires silently after an election timeout.
constexpr std::chrono::milliseconds kStepDownAgain{500};
constexpr std::chrono::seconds kCatchUpLimit{1};
constexpr std::chrono::seconds kProgressInterval{1};
constexpr std::chrono::milliseconds kLook{20};
constexpr std::chrono::milliseconds kAskAgain{1500};

/// Returns whether the error is transient, as when the node is no longer or not yet the leader.
bool may_pass(const Status& answer) {
    return !answer.ok() && (answer.error().state() == SqlState::kCannotConnectNow ||
                            answer.error().state() == SqlState::kConnectionFailure);
}

/// Polls until `condition` holds or the deadline passes. Returns whether it holds.
Result<bool> await(const std::function<bool()>& condition, Deadline deadline, CancelToken* cancel) {
    while (!condition()) {
        if (deadline.passed()) return false;
        TRY(pause_for(kLook, cancel));
    }
    return true;
}

Error not_operator_error() {
    return Error(SqlState::kInsufficientPrivilege,
                 "only the operator of this node can approve a cluster change in byzantine mode")
        .hint(
            "Connect through the node's Unix socket as a superuser or a member of "
            "pg_operate_cluster, and send ALTER NODE, ALTER "
            "CLUSTER or SELECT aerolith.approve('ID') as a statement of its own.");
}

}  // namespace

Result<bool> ClusterAdministration::transfer_leadership(std::uint64_t group, RaftNode node,
                                                        CancelToken* cancel) {
    TRY(membership_.check_known(node));
    const auto replica = groups_.find(group);
    if (!replica)
        return error(SqlState::kInvalidParameterValue, "Raft group {} does not exist", group);
    if (!membership_.may_lead(node))
        return error(SqlState::kObjectNotInPrerequisiteState,
                     "cannot transfer leadership to node {}: it is draining, quarantined or faulty",
                     node)
            .hint("Check the state of the node in aerolith.nodes.");
    if (node == replica->planned_witness())
        return error(SqlState::kObjectNotInPrerequisiteState,
                     "cannot transfer leadership to node {}: it is a witness and stores no rows",
                     node)
            .hint("Choose a node that aerolith.replicas shows as a voter.");
    Job job = jobs().begin("leader hand-over", fmt::format("group {} to node {}", group, node));
    Result<bool> done = await_leader(group, node, cancel);
    if (!done.ok())
        job.finish(done.error().clone());
    else
        job.finish(*done ? Status()
                         : Error(SqlState::kCannotConnectNow, "leadership transfer timed out"));
    return done;
}

Result<bool> ClusterAdministration::await_leader(std::uint64_t group, RaftNode node,
                                                 CancelToken* cancel) {
    const auto replica = groups_.find(group);
    if (!replica) return false;
    const Deadline deadline = Deadline::after(kTransferLimit * failure_timeout_scale);
    Deadline ask_at = Deadline::after({});
    while (!deadline.passed()) {
        const RaftNode leader = replica->leadership().leader;
        if (leader == node) return true;
        if (leader != 0 && ask_at.passed()) {
            Status answer =
                membership_.request_leadership_transfer(group, leader, node, deadline, cancel);
            if (!answer.ok() && !may_pass(answer)) return answer.take_error();
            if (answer.ok()) ask_at = Deadline::after(kAskAgain);
        }
        TRY(pause_for(kLook, cancel));
    }
    return false;
}

Status ClusterAdministration::ask_leader(const Ask& ask, Deadline deadline, CancelToken* cancel) {
    while (!deadline.passed()) {
        const RaftNode leader = replica_.leadership().leader;
        if (leader != 0) {
            Status answer = ask(leader);
            if (!may_pass(answer)) return answer;
        }
        TRY(pause_for(kLook, cancel));
    }
    return Error(SqlState::kCannotConnectNow,
                 "timed out waiting for a leader to accept the cluster change")
        .hint("Check in aerolith.nodes that a quorum of nodes is up, then retry.");
}

Status ClusterAdministration::require_approvals(const EntryIn& entry, CancelToken* cancel) {
    if (replica_.replication() != ReplicationMode::kByzantine) return {};
    auto ask = [&](RaftNode leader) -> Status {
        for (;;) {
            const GovernedState state = TRY(governance_.state());
            const std::optional<ClusterChange> change = state.change_of(TRY(entry(state)));
            if (!change || state.is_approved(*change)) return {};
            if (!is_operator_) return not_operator_error();
            if (state.approvers_of(*change).contains(replica_.self()))
                return Governance::lacks_approvals(state, *change);
            TRY(governance_.approve(leader, state, *change, false, cancel));
        }
    };
    return ask_leader(ask, Deadline::after(kStandingLimit * failure_timeout_scale), cancel);
}

Result<ClusterChange> ClusterAdministration::answer_proposal(std::string_view id, bool withdraws,
                                                             CancelToken* cancel) {
    if (!is_operator_) return not_operator_error();
    ClusterChange change;
    auto ask = [&](RaftNode leader) -> Status {
        // In this order, the approval is invalid if the change is made after the lookup.
        const GovernedState state = TRY(governance_.state());
        for (const ChangeProposal& proposal : TRY(proposals())) {
            if (proposal.change.id() != id) continue;
            change = proposal.change;
            if (!withdraws && proposal.approved_by.contains(replica_.self())) return {};
            return governance_.approve(leader, state, change, withdraws, cancel);
        }
        return error(SqlState::kUndefinedObject, "proposal \"{}\" does not exist", id)
            .hint("The view aerolith.proposals lists the changes that have not been made yet.");
    };
    TRY(ask_leader(ask, Deadline::after(kStandingLimit * failure_timeout_scale), cancel));
    return change;
}

Status ClusterAdministration::withdraw_approval(std::string_view id, CancelToken* cancel) {
    TRY(answer_proposal(id, true, cancel));
    return {};
}

Result<std::size_t> ClusterAdministration::approve(std::string_view id, CancelToken* cancel) {
    const ClusterChange change = TRY(answer_proposal(id, false, cancel));
    const GovernedState state = TRY(governance_.state());
    const std::set<RaftNode> nodes = state.approvers_of(change);
    if (!nodes.contains(replica_.self())) return std::size_t{0};  // the change has consumed it
    if (!state.is_approved(change)) return state.approvals_needed() - nodes.size();
    // The command must add no approval if it has come to mean another change.
    TRY(ClusterAdministration(groups_, membership_, governance_, false).carry_out(change, cancel));
    return std::size_t{0};
}

Status ClusterAdministration::carry_out(const ClusterChange& change, CancelToken* cancel) {
    using Kind = ClusterChange::Kind;
    switch (change.kind) {
        case Kind::kAdmit:
            if (const RaftNode old = replaced_node(change.labels))
                return quarantine_node(old, cancel);
            [[fallthrough]];
        case Kind::kMove:
            return {};  // the node repeats its request
        case Kind::kDrain:
            return stand(change.node, AdminStateChange::kDrain, cancel);
        case Kind::kResume:
        case Kind::kCancelRemoval:
            return resume_node(change.node, cancel);
        case Kind::kDecommission:
            return stand(change.node, AdminStateChange::kDecommission, cancel);
        case Kind::kQuarantine:
            return quarantine_node(change.node, cancel);
        case Kind::kEndQuarantine:
            return end_quarantine(change.node, cancel);
        case Kind::kLabel: {
            NodeLabels changes = TRY(parse_labels(change.labels));
            LabelsOfNodes present = TRY(membership_.labels());
            for (const auto& [name, value] : present[change.node]) changes.try_emplace(name);
            return label_node(change.node, changes, cancel);
        }
        case Kind::kUpgrade:
            return upgrade(cancel);
        case Kind::kReplicate:
            TRY(set_replication(name_of(change.mode), cancel));
            return {};
    }
    UNREACHABLE();
}

bool ClusterAdministration::is_gone(RaftNode node) const {
    return !membership_.in_any_group(node) && !membership_.check_known(node).ok();
}

Status ClusterAdministration::check_stop(RaftNode node, CancelToken* cancel) {
    if (TRY(membership_.was_removed(node))) return {};
    TRY(membership_.check_known(node));
    for (const Deadline deadline = Deadline::after(kCatchUpLimit);;) {
        const ClusterHealth health = TRY(membership_.health());
        Status checked = health.check_stop(node);
        if (checked.ok() || deadline.passed()) return checked;
        TRY(pause_for(kLook, cancel));
    }
}

Status ClusterAdministration::remove_node(RaftNode node, CancelToken* cancel,
                                          const Progress& progress) {
    if (TRY(membership_.was_removed(node))) return {};
    TRY(stand(node, AdminStateChange::kDecommission, cancel));
    if (Status removed = await_removal(node, cancel, progress); !removed.ok()) {
        if (!membership_.standing(node).decommissioning) return removed;
        return removed.take_error().hint(fmt::format(
            "The removal continues, so keep node {0} and its data directory. Repeat the command to "
            "wait for it, or cancel it with ALTER NODE {0} RESUME.",
            node));
    }
    // No group depends on the node any more. This wait only lets the views drop it.
    const Deadline deadline = Deadline::after(kRemovalLimit * failure_timeout_scale);
    TRY(await([&] { return node == replica_.self() || is_gone(node); }, deadline, cancel));
    return {};
}

Status ClusterAdministration::await_removal(RaftNode node, CancelToken* cancel,
                                            const Progress& progress) {
    const auto limit = kRemovalLimit * failure_timeout_scale;
    Deadline give_up_at = Deadline::after(limit), report_at = Deadline::after(kProgressInterval);
    bool has_started = false;
    std::string reported;
    while (!TRY(membership_.was_removed(node))) {
        const bool is_leaving = membership_.standing(node).decommissioning;
        if (has_started && !is_leaving)
            return error(SqlState::kObjectNotInPrerequisiteState,
                         "the removal of node {} was cancelled", node);
        has_started = is_leaving;
        if (is_leaving && replica_.leadership().leader != 0) give_up_at = Deadline::after(limit);
        if (give_up_at.passed())
            return error(SqlState::kCannotConnectNow,
                         "cannot follow the removal of node {}: this node has no leader", node);
        if (report_at.passed()) {
            report_at = Deadline::after(kProgressInterval);
            const ClusterHealth health = TRY(membership_.health());
            const std::string needs =
                health.nodes.contains(node) ? health.describe_needs(node) : std::string();
            if (std::exchange(reported, needs) != needs && !needs.empty())
                progress(fmt::format("node {} is still needed: {}", node, needs));
        }
        TRY(pause_for(kLook, cancel));
    }
    return {};
}

/// Returns whether a majority of the group is running, including another voter that stores its rows.
static bool can_elect_successor(const RaftReplica& replica) {
    const RaftConfiguration members = replica.status().configuration;
    const RaftNode witness = replica.planned_witness();
    std::size_t running = 0;
    bool has_candidate = false;
    for (const RaftMember& member : members) {
        if (member.role != RaftRole::kVoter || !replica.is_in_contact(member.id)) continue;
        ++running;
        if (member.id != replica.self() && member.id != witness) has_candidate = true;
    }
    return has_candidate && running > count_voters(members) / 2;
}

RaftNode ClusterAdministration::step_down() {
    const bool led = replica_.status().state == RaftState::kLeader;
    auto pending = groups_.all();
    // A candidate may be the target of a transfer that began before the shutdown.
    std::erase_if(pending, [](const auto& replica) {
        return replica->status().state == RaftState::kFollower;
    });
    const Deadline deadline = Deadline::after(kStepDownLimit * failure_timeout_scale);
    for (Deadline again{0}; !deadline.passed(); (void)pause_for(kLook)) {
        std::erase_if(pending, [](const auto& replica) {
            const RaftNode leader = replica->leadership().leader;
            return (leader != 0 && leader != replica->self()) || !can_elect_successor(*replica);
        });
        if (pending.empty()) break;
        if (!again.passed()) continue;
        again = Deadline::after(kStepDownAgain);
        // Raft refuses a transfer while another is under way, which is then awaited instead.
        for (const auto& replica : pending)
            replica->transfer_leadership(membership_.successor(*replica), [](RaftOutcome) {});
    }
    const RaftNode leader = replica_.leadership().leader;
    return led && leader != replica_.self() ? leader : 0;
}

/// A leader transfers leadership before it is quarantined. Waits briefly for this node to apply the change, so that its
/// views show it.
Status ClusterAdministration::stand(RaftNode node, AdminStateChange change, CancelToken* cancel) {
    TRY(membership_.check_known(node));
    const auto entry = [&](const GovernedState& state) -> Result<std::string> {
        return encode_entry(SetAdminState{node, changed(state.standing(node), change)});
    };
    TRY(require_approvals(entry, cancel));
    const Deadline deadline = Deadline::after(kStandingLimit * failure_timeout_scale);
    auto ask = [&](RaftNode leader) -> Status {
        if (leader == node && change == AdminStateChange::kQuarantine) {
            TRY(membership_.check_quarantine(node));  // avoids a pointless transfer
            TRY(membership_.request_leadership_transfer(kSystemGroup, leader, 0, deadline, cancel));
            return Error(SqlState::kCannotConnectNow,
                         "leadership is being transferred; retry at the new leader");
        }
        return membership_.request_admin_state_change(leader, node, change, deadline, cancel);
    };
    TRY(ask_leader(ask, deadline, cancel));
    auto is_seen = [&] {
        const NodeAdminState standing = membership_.standing(node);
        return changed(standing, change) == standing;
    };
    TRY(await(is_seen, Deadline::after(kSeenLimit), cancel));
    return {};
}

std::size_t ClusterAdministration::count_led(RaftNode node) const {
    const auto count =
        std::ranges::count_if(groups_.all(), [node](const std::shared_ptr<RaftReplica>& replica) {
            return replica->status().leader == node;
        });
    return static_cast<std::size_t>(count);
}

Result<bool> ClusterAdministration::drain_node(RaftNode node, CancelToken* cancel) {
    return run_as_job("drain", fmt::format("node {}", node), [&](Job& job) -> Result<bool> {
        TRY(stand(node, AdminStateChange::kDrain, cancel));
        const std::size_t total = count_led(node);
        auto leads_nothing = [&] {
            const std::size_t led = count_led(node);
            job.progress(total - std::min(led, total), total);
            return led == 0;
        };
        return await(leads_nothing, Deadline::after(kStandingLimit * failure_timeout_scale),
                     cancel);
    });
}

Status ClusterAdministration::resume_node(RaftNode node, CancelToken* cancel) {
    return stand(node, AdminStateChange::kResume, cancel);
}

Status ClusterAdministration::quarantine_node(RaftNode node, CancelToken* cancel) {
    return stand(node, AdminStateChange::kQuarantine, cancel);
}

Status ClusterAdministration::end_quarantine(RaftNode node, CancelToken* cancel) {
    return stand(node, AdminStateChange::kEndQuarantine, cancel);
}

Status ClusterAdministration::label_node(RaftNode node, const NodeLabels& changes,
                                         CancelToken* cancel) {
    TRY(membership_.check_known(node));
    const auto entry = [&](const GovernedState& state) -> Result<std::string> {
        const NodeLabels before = TRY(parse_labels(state.labels_of(node)));
        return encode_entry(SetLabels{node, to_string(changed(before, changes))});
    };
    TRY(require_approvals(entry, cancel));
    const Deadline deadline = Deadline::after(kStandingLimit * failure_timeout_scale);
    auto ask = [&](RaftNode leader) {
        return membership_.request_label_change(leader, node, changes, deadline, cancel);
    };
    TRY(ask_leader(ask, deadline, cancel));
    auto is_seen = [&] {
        Result<LabelsOfNodes> labels = membership_.labels();
        return labels.ok() && changed((*labels)[node], changes) == (*labels)[node];
    };
    TRY(await(is_seen, Deadline::after(kSeenLimit), cancel));
    return {};
}

Status ClusterAdministration::replace_key(RaftNode node, const PublicKey& key,
                                          CancelToken* cancel) {
    const Deadline deadline = Deadline::after(kStandingLimit * failure_timeout_scale);
    auto ask = [&](RaftNode leader) {
        return membership_.request_key_change(leader, node, key, deadline, cancel);
    };
    return ask_leader(ask, deadline, cancel);
}

Status ClusterAdministration::upgrade(CancelToken* cancel) {
    // Nodes that have just been started may be about to connect.
    auto may_upgrade = [this] { return membership_.check_upgrade().ok(); };
    TRY(await(may_upgrade, Deadline::after(kSeenLimit), cancel));
    TRY(membership_.check_upgrade());
    const auto entry = [](const GovernedState&) -> Result<std::string> {
        return encode_entry(SetVersion{newest_cluster_version()});
    };
    TRY(require_approvals(entry, cancel));
    const Deadline deadline = Deadline::after(kStandingLimit * failure_timeout_scale);
    auto ask = [&](RaftNode leader) {
        return membership_.request_upgrade(leader, deadline, cancel);
    };
    TRY(ask_leader(ask, deadline, cancel));
    auto is_seen = [this] { return membership_.recorded_version() == newest_cluster_version(); };
    TRY(await(is_seen, deadline, cancel));
    return {};
}

Result<bool> ClusterAdministration::set_replication(std::string_view mode, CancelToken* cancel) {
    const std::optional<ReplicationMode> wanted = replication_mode_of(mode);
    if (!wanted)
        return error(SqlState::kInvalidParameterValue, "unrecognized replication mode \"{}\"", mode)
            .hint("Valid modes are \"unsigned\", \"crash\" and \"byzantine\".");
    const ReplicationMode now = replica_.replication();
    if (*wanted == now) return false;
    if (now == ReplicationMode::kUnsigned)
        return Error(SqlState::kFeatureNotSupported,
                     "cannot change the replication mode from \"unsigned\"")
            .detail(
                "Log entries that were replicated without signatures cannot be signed afterwards.")
            .hint("Create a new cluster and load the data into it.");
    const auto entry = [&](const GovernedState&) -> Result<std::string> {
        const auto changes = static_cast<std::uint32_t>(replica_.mode_changes() + 1);
        return encode_entry(SetReplication{{*wanted, changes, false}});
    };
    TRY(require_approvals(entry, cancel));
    const Deadline deadline = Deadline::after(kReplicationLimit);
    auto ask = [&](RaftNode leader) {
        return membership_.request_replication_change(leader, *wanted, deadline, cancel);
    };
    TRY(ask_leader(ask, deadline, cancel));
    return true;
}

}  // namespace aerolith
