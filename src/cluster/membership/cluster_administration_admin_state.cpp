// Operator commands that change persistent state: drain, quarantine, labels, version and replication mode.
#include "cluster/membership/cluster_administration.h"

#include "cluster/membership/cluster_version.h"
#include "runtime/jobs.h"
#include "runtime/timeout_scale.h"

namespace aerolith {

namespace {

constexpr std::chrono::seconds kStandingLimit{10};
constexpr std::chrono::seconds kSeenLimit{2};
constexpr std::chrono::seconds kReplicationLimit{30};
constexpr std::chrono::milliseconds kLookAgain{20};

/// Polls until `condition` holds or the deadline passes. Returns whether it holds.
Result<bool> await(const std::function<bool()>& condition, Deadline deadline, CancelToken* cancel) {
    while (!condition()) {
        if (deadline.passed()) return false;
        TRY(pause_for(kLookAgain, cancel));
    }
    return true;
}

}  // namespace

/// A leader transfers leadership before it is quarantined. Waits briefly for this node to apply the change, so that its
/// views show it.
Status ClusterAdministration::stand(RaftNode node, AdminStateChange change, CancelToken* cancel) {
    TRY(membership_.check_known(node));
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

Status ClusterAdministration::upgrade(CancelToken* cancel) {
    // Nodes that have just been started may be about to connect.
    auto may_upgrade = [this] { return membership_.check_upgrade().ok(); };
    TRY(await(may_upgrade, Deadline::after(kSeenLimit), cancel));
    TRY(membership_.check_upgrade());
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
    const Deadline deadline = Deadline::after(kReplicationLimit);
    auto ask = [&](RaftNode leader) {
        return membership_.request_replication_change(leader, *wanted, deadline, cancel);
    };
    TRY(ask_leader(ask, deadline, cancel));
    return true;
}

}  // namespace aerolith
