#include "cluster/membership/voter_balancer.h"

#include "cluster/groups/start_member_change.h"
#include "runtime/timeout_scale.h"

namespace aerolith {

namespace {
/// Long enough for a voter to keep its role over a restart.
constexpr std::chrono::seconds kReplaceVoterAfter{10};
}  // namespace

Result<VoterCandidates> VoterBalancer::observe() {
    VoterCandidates nodes;
    LabelsOfNodes all = TRY(membership_.labels());
    const Deadline down_at = Deadline::after(kReplaceVoterAfter * failure_timeout_scale);
    for (auto& [id, labels] : all) {
        VoterCandidate& node = nodes[id];
        node.labels = std::move(labels);
        if (id == replica_.self()) continue;
        node.is_leaving = membership_.standing(id).decommissioning;
        node.is_connected = network_.connected(id);
        node.is_caught_up = is_caught_up_(id);
        node.may_lead = membership_.may_lead(id);
        if (node.is_connected)
            down_at_.erase(id);
        else
            node.is_down = down_at_.try_emplace(id, down_at).first->second.passed();
    }
    return nodes;
}

Status VoterBalancer::run() {
    if (is_changing_->load()) return {};
    const RaftNode self = replica_.self();
    const RaftStatus status = replica_.status();
    if (replica_.leadership().leader != self ||
        !uses_standbys(replica_.replication(), TRY(membership_.members()).size(),
                       status.configuration)) {
        down_at_.clear();
        return {};
    }
    const VoterCandidates nodes = TRY(observe());
    if (!nodes.contains(self) || status.uncommitted_configuration != 0) return {};
    // A change to byzantine mode waits until all nodes vote.
    const std::optional<ReplicationModeChange> order = TRY(read_mode_change(store_));
    const bool all_vote = order && order->mode == ReplicationMode::kByzantine;
    const std::optional<MemberChange> change = next_voter_change(
        status.configuration, self, nodes, all_vote ? nodes.size() : kMaxSystemVoters,
        [this](RaftNode node) { return !membership_.in_any_group(node, true); });
    if (change) start_member_change(replica_, *change, is_changing_);
    return {};
}

}  // namespace aerolith
