#include "cluster/membership/cluster_administration.h"

#include "cluster/raft/raft_configuration.h"
#include "cluster/shards/shard_map.h"
#include "runtime/jobs.h"
#include "runtime/timeout_scale.h"

namespace aerolith {

namespace {

constexpr std::chrono::seconds kTransferLimit{5};
constexpr std::chrono::seconds kRemovalLimit{10};
constexpr std::chrono::seconds kStepDownLimit{2};
/// Retry interval. A leadership transfer to a slow node expires silently after an election timeout.
constexpr std::chrono::milliseconds kStepDownAgain{500};
constexpr std::chrono::seconds kHearOfIt{1};
constexpr std::chrono::milliseconds kLook{20};
constexpr std::chrono::milliseconds kAskAgain{1500};

/// Returns whether the error is transient, as when the node is no longer or not yet the leader.
bool may_pass(const Status& answer) {
    return !answer.ok() && (answer.error().state() == SqlState::kCannotConnectNow ||
                            answer.error().state() == SqlState::kConnectionFailure);
}

Status pause(CancelToken* cancel) {
    Event never;
    if (wait(never, Deadline::after(kLook), cancel) == WaitResult::kCancelled)
        return cancel->error();
    return {};
}

}  // namespace

Result<bool> ClusterAdministration::transfer_leadership(std::uint64_t group, RaftNode node,
                                                        CancelToken* cancel) {
    TRY(membership_.check_known(node));
    const auto replica = groups_.find(group);
    if (!replica)
        return error(SqlState::kInvalidParameterValue, "consensus group {} does not exist", group);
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
        TRY(pause(cancel));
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
        TRY(pause(cancel));
    }
    return Error(SqlState::kCannotConnectNow,
                 "timed out waiting for a leader to accept the cluster change")
        .hint("Check in aerolith.nodes that a quorum of nodes is up, then retry.");
}

bool ClusterAdministration::is_gone(RaftNode node) const {
    return !membership_.in_any_group(node) && !membership_.check_known(node).ok();
}

/// Retries briefly on a follower, which may not have applied the addition of the replacement node yet.
Status ClusterAdministration::check_removal(RaftNode node, CancelToken* cancel) {
    const Deadline deadline = Deadline::after(kHearOfIt);
    for (;;) {
        Status checked = membership_.check_removal(node);
        const bool leads = replica_.leadership().leader == replica_.self();
        if (checked.ok() || leads || deadline.passed()) return checked;
        TRY(pause(cancel));
    }
}

/// A leader cannot remove itself, so it first transfers leadership.
Status ClusterAdministration::remove_node(RaftNode node, CancelToken* cancel) {
    TRY(check_removal(node, cancel));
    return run_as_job("node removal", fmt::format("node {}", node),
                      [&](Job&) { return take_out(node, cancel); });
}

Status ClusterAdministration::take_out(RaftNode node, CancelToken* cancel) {
    const Deadline deadline = Deadline::after(kRemovalLimit * failure_timeout_scale);
    bool asked = false;
    bool removed = false;
    while (!deadline.passed()) {
        const RaftNode leader = replica_.leadership().leader;
        if (removed && (node == replica_.self() || is_gone(node))) return {};
        if (!removed && leader != 0) {
            if (asked && !membership_.check_known(node).ok()) {
                removed = true;
                continue;
            }
            Status answer =
                leader == node
                    ? membership_.request_leadership_transfer(leader, 0, deadline, cancel)
                    : membership_.request_removal(leader, node, deadline, cancel);
            if (!answer.ok() && !may_pass(answer)) return answer;
            asked = asked || leader != node;
            removed = answer.ok() && leader != node;
        }
        TRY(pause(cancel));
    }
    if (removed) return {};  // the removal is committed; the groups follow later
    return error(SqlState::kCannotConnectNow,
                 "timed out waiting for a leader to remove node {} from the cluster", node)
        .hint("Check in aerolith.nodes that a quorum of nodes is up, then retry.");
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
    for (Deadline again{0}; !deadline.passed(); (void)pause(nullptr)) {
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

}  // namespace aerolith
