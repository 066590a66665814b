// Changing the replication mode; see replication_mode_change.h.
#include "cluster/commands/list.h"
#include "cluster/membership/cluster_membership.h"
#include "storage/encoding/fields.h"

namespace aerolith {

namespace {
constexpr std::chrono::seconds kWriteDown{5};
constexpr std::chrono::milliseconds kLookForOrder{10};

/// Waits until VoterBalancer has promoted all standbys, so that byzantine mode has its full fault tolerance from the
/// start. Fails with 57P03 after a while, which makes the requesting node retry.
Status await_standby_promotions(const RaftReplica& system) {
    const Deadline deadline = Deadline::after(kWriteDown);
    for (;;) {
        const RaftConfiguration roles = system.status().configuration;
        if (std::ranges::count(roles, RaftRole::kStandby, &RaftMember::role) == 0) return {};
        if (deadline.passed())
            return Error(SqlState::kCannotConnectNow, "not all standbys have become voters yet");
        (void)pause_for(kLookForOrder);
    }
}

}  // namespace

Status ClusterMembership::request_replication_change(RaftNode leader, ReplicationMode mode,
                                                     Deadline deadline, CancelToken* cancel) {
    if (leader == replica_.self()) return replicate(mode);
    return ask(leader, encode_fields(MemberRequest::kReplicate, mode), deadline, cancel);
}

Status ClusterMembership::replicate(ReplicationMode mode) {
    if (!leads()) return not_leader_error();
    if (mode > ReplicationMode::kByzantine || replica_.replication() == ReplicationMode::kUnsigned)
        return Error(SqlState::kProtocolViolation,
                     "invalid request to change the replication mode");
    if (deciding_.exchange(true)) return another_change();
    Status changed = change_replication(mode);
    deciding_.store(false);
    return changed;
}

/// Every node must store the change durably before it takes effect: a node that missed it would reject the messages of
/// the others.
Status ClusterMembership::change_replication(ReplicationMode mode) {
    ReplicationModeChange order{mode, configuration_.replication.changes + 1, true};
    if (TRY(read_mode_change(store_)) == order) return {};  // a repeated request
    order.in_force = false;
    if (std::string record; mode == ReplicationMode::kByzantine &&
                            TRY(store_.get_state(state_names::kEnrolment, record)))
        return not_supported("byzantine mode in a cluster that uses join tokens")
            .detail("Every node has the key of the certificate authority, and could forge proofs.")
            .hint(
                "Create a cluster with `aerolith cluster init --replication byzantine`, and "
                "restore a backup into it.");
    TRY(check_all_connected());
    TRY(governance_.log_change(encode_entry(SetReplication{order})));
    const std::string request = encode_fields(MemberRequest::kPersistModeChange, order);
    for (const auto& [node, address] : TRY(members())) {
        if (node == configuration_.node)
            TRY(persist_mode_change(order));
        else
            TRY(ask(node, request, Deadline::after(kWriteDown)));
    }
    if (mode == ReplicationMode::kByzantine) TRY(await_standby_promotions(replica_));
    order.in_force = true;
    return governance_.log_change(encode_entry(SetReplication{order}));
}

Status ClusterMembership::check_all_connected() const {
    for (const auto& [node, address] : TRY(members())) {
        if (node == configuration_.node || network_.connected(node)) continue;
        return error(SqlState::kObjectNotInPrerequisiteState,
                     "cannot change the replication mode without node {}", node)
            .detail("The node is not connected.")
            .hint("Start the node, or remove it from the cluster.");
    }
    return {};
}

Status ClusterMembership::persist_mode_change(const ReplicationModeChange& order) {
    const Deadline deadline = Deadline::after(kWriteDown);
    while (TRY(read_mode_change(store_)) != order) {
        if (deadline.passed())
            return error(SqlState::kCannotConnectNow,
                         "node {} has not applied the replication mode change yet",
                         configuration_.node);
        (void)pause_for(kLookForOrder);
    }
    return store_.engine().flush();
}

/// Returns the mode to switch to: that of a stored change which is in force or which a peer already uses. A node that
/// has not been admitted yet adopts the count of mode changes that an honest peer must have reported.
std::optional<Replication> ClusterMembership::next_replication() const {
    const Replication& now = configuration_.replication;
    const auto order = read_mode_change(store_);
    if (order.ok() && *order && (*order)->changes > now.changes) {
        const Replication next{(*order)->mode, (*order)->changes, now.first};
        if ((*order)->in_force || peer_claims_.is_reported(next)) return next;
    }
    return admitted() ? std::nullopt : peer_claims_.proven_replication(now.mode);
}

/// Delays the restart by one round, so that clients get their responses and peers learn of the change.
void ClusterMembership::follow_replication() {
    const std::optional<Replication> next = next_replication();
    if (next && std::exchange(is_to_change_, true)) host_.change_replication(*next);
}

}  // namespace aerolith
