// What an operator says of a node, and it stays so.
#include "cluster/cluster_administration.h"

#include "cluster/cluster_version.h"
#include "runtime/jobs.h"
#include "runtime/timeout_scale.h"

namespace aerolith {

namespace {

constexpr std::chrono::seconds kStandingLimit{10};
constexpr std::chrono::seconds kSeenLimit{2};
constexpr std::chrono::seconds kReplicationLimit{30};
constexpr std::chrono::milliseconds kLookAgain{20};

/// Until it comes true, or the deadline: whether it did.
Result<bool> await(const std::function<bool()>& condition, Deadline deadline, CancelToken* cancel) {
    Event never;
    while (!condition()) {
        if (deadline.passed()) return false;
        if (wait(never, Deadline::after(kLookAgain), cancel) == WaitResult::kCancelled)
            return cancel->error();
    }
    return true;
}

}  // namespace

/// A leader is not asked to shut itself out: it first hands over. What this node shows follows when
/// it has applied it.
Status ClusterAdministration::stand(RaftNode node, StandingChange change, CancelToken* cancel) {
    TRY(membership_.check_known(node));
    const Deadline deadline = Deadline::after(kStandingLimit * failure_timeout_scale);
    auto ask = [&](RaftNode leader) -> Status {
        if (leader == node && change == StandingChange::kQuarantine) {
            TRY(membership_.check_quarantine(node));  // else it hands over for nothing
            TRY(membership_.ask_to_hand_over(leader, 0, deadline, cancel));
            return Error(SqlState::kCannotConnectNow, "the next leader is to be asked");
        }
        return membership_.ask_to_stand(leader, node, change, deadline, cancel);
    };
    TRY(ask_leader(ask, deadline, cancel));
    auto is_seen = [&] {
        const NodeStanding standing = membership_.standing(node);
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
        TRY(stand(node, StandingChange::kDrain, cancel));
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
    return stand(node, StandingChange::kResume, cancel);
}

Status ClusterAdministration::quarantine_node(RaftNode node, CancelToken* cancel) {
    return stand(node, StandingChange::kQuarantine, cancel);
}

Status ClusterAdministration::end_quarantine(RaftNode node, CancelToken* cancel) {
    return stand(node, StandingChange::kEndQuarantine, cancel);
}

Status ClusterAdministration::label_node(RaftNode node, const NodeLabels& changes,
                                         CancelToken* cancel) {
    TRY(membership_.check_known(node));
    const Deadline deadline = Deadline::after(kStandingLimit * failure_timeout_scale);
    auto ask = [&](RaftNode leader) {
        return membership_.ask_to_label(leader, node, changes, deadline, cancel);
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
        return membership_.ask_to_upgrade(leader, deadline, cancel);
    };
    TRY(ask_leader(ask, deadline, cancel));
    auto is_seen = [this] { return membership_.recorded_version() == newest_cluster_version(); };
    TRY(await(is_seen, deadline, cancel));
    return {};
}

Result<bool> ClusterAdministration::set_replication(std::string_view mode, CancelToken* cancel) {
    const std::optional<ReplicationMode> wanted = replication_mode_of(mode);
    if (!wanted)
        return error(SqlState::kInvalidParameterValue, "there is no mode of replication \"{}\"",
                     mode)
            .hint("It is \"unsigned\", \"crash\" or \"byzantine\".");
    const ReplicationMode now = replica_.replication();
    if (*wanted == now) return false;
    if (now == ReplicationMode::kUnsigned)
        return Error(SqlState::kFeatureNotSupported,
                     "the mode of replication cannot be changed from \"unsigned\"")
            .detail("What was replicated without signatures cannot be signed afterwards.")
            .hint("Make a new cluster, and load the data into it.");
    const Deadline deadline = Deadline::after(kReplicationLimit);
    auto ask = [&](RaftNode leader) {
        return membership_.ask_to_replicate(leader, *wanted, deadline, cancel);
    };
    TRY(ask_leader(ask, deadline, cancel));
    return true;
}

}  // namespace aerolith
