#include "cluster/membership/governance.h"

#include <fmt/ranges.h>

#include "cluster/membership/cluster_membership.h"
#include "cluster/state/system_entry_checker.h"
#include "runtime/timeout_scale.h"

namespace aerolith {

static Error outdated_approval() {
    return Error(SqlState::kCannotConnectNow,
                 "could not record the approval because the cluster has changed meanwhile");
}

Error Governance::lacks_approvals(const GovernedState& state, const ClusterChange& change) {
    const std::set<RaftNode> nodes = state.approvers_of(change);
    return error(SqlState::kObjectNotInPrerequisiteState,
                 "proposal {} to {} needs the approval of more nodes", change.id(),
                 change.describe())
        .detail(fmt::format("Approved by: {}. Missing approvals: {}.",
                            nodes.empty() ? "none" : fmt::to_string(fmt::join(nodes, ", ")),
                            state.approvals_needed() - nodes.size()))
        .hint(
            fmt::format("On another member, run `aerolith cluster approve {0} --host SOCKET_DIR "
                        "--port PORT`, or SELECT aerolith.approve('{0}') through its Unix socket.",
                        change.id()));
}

std::vector<Governance::Applicant> Governance::applicants(const GovernedState& state) const {
    std::vector<Applicant> waiting;
    const std::lock_guard lock(mutex_);
    for (const auto& [node, applicant] : applicants_) {
        if (state.is_governed() && !state.is_member(node) && !applicant.expires.passed())
            waiting.push_back(applicant);
    }
    return waiting;
}

Result<std::vector<ChangeProposal>> Governance::proposals() const {
    const GovernedState state = TRY(this->state());
    std::vector<ChangeProposal> all;
    // A faulty member chooses its own times.
    const auto add = [&](const ClusterChange& change, std::int64_t at) {
        if (std::ranges::find(all, change, &ChangeProposal::change) == all.end())
            all.push_back({change, state.approvers_of(change), state.approvals_needed(),
                           std::min(at, clock_.wall_micros())});
    };
    for (const Applicant& applicant : applicants(state)) add(applicant.admission, applicant.since);
    for (const GovernedState::Approval& each : state.approvals()) add(each.change, each.signed_at);
    return all;
}

Status Governance::approve(RaftNode leader, const GovernedState& state, const ClusterChange& change,
                           bool withdraws, CancelToken* cancel) {
    const RaftNode self = replica_.self();
    const Approve command =
        state.sign(self, replica_.signing(), clock_.wall_micros(), change, withdraws);
    const std::string entry = encode_entry(command);
    const Deadline deadline = Deadline::after(std::chrono::seconds(2) * failure_timeout_scale);
    if (leader == self)
        TRY(log_approval(entry));
    else
        TRY(network_.call(leader, PeerService::kMembers,
                          encode_fields(MemberRequest::kApprove).append(entry), deadline, cancel));
    while (TRY(this->state()).last_signed_at(self) < command.signed_at) {
        if (deadline.passed())
            return Error(SqlState::kCannotConnectNow, "the approval has not been applied yet");
        TRY(pause_for(std::chrono::milliseconds(5), cancel));
    }
    return {};
}

Status Governance::approve_configured_peers() {
    if (const std::lock_guard lock(mutex_); applicants_.empty()) return {};
    for (const Applicant& applicant : applicants(TRY(state()))) {
        const ClusterChange& change = applicant.admission;
        const auto listed = configured_peers_.find(change.node);
        if (listed == configured_peers_.end() || to_string(listed->second) != change.address ||
            replaced_node(change.labels) != 0)
            continue;
        const GovernedState now = TRY(state());
        const RaftNode leader = replica_.leadership().leader;
        if (leader != 0 && now.is_member(replica_.self()) && !now.is_member(change.node) &&
            !now.is_approved(change) && !now.approvers_of(change).contains(replica_.self()))
            TRY(approve(leader, now, change, false, nullptr));
    }
    const std::lock_guard lock(mutex_);
    std::erase_if(applicants_, [](const auto& each) { return each.second.expires.passed(); });
    return {};
}

Result<std::string> Governance::approve_own_address(const std::string& address) const {
    if (!is_byzantine_mode()) return std::string();
    const ClusterChange move{ClusterChange::Kind::kMove, replica_.self(), {}, address};
    return encode_entry(
        TRY(state()).sign(replica_.self(), replica_.signing(), clock_.wall_micros(), move));
}

Result<NodeLabels> Governance::labels_of_applicant(RaftNode node, NodeLabels labels) const {
    if (label_of(labels, kReplacesLabel).empty()) return labels;
    const GovernedState state = TRY(this->state());
    const RaftNode old = replaced_node(to_string(labels));
    if (state.is_member(node) || (state.is_governed() && state.is_member(old)))
        return changed(TRY(parse_labels(state.labels_of(old))), labels);
    return error(SqlState::kObjectNotInPrerequisiteState,
                 "the label \"{}\" must name a member of a cluster in byzantine mode with at least "
                 "four members",
                 kReplacesLabel)
        .hint("Correct or remove the label in node.conf, and restart the node.");
}

Status Governance::note_join_request(RaftNode node, const std::string& address,
                                     const NodeLabels& labels,
                                     const std::optional<PublicKey>& key) {
    constexpr std::size_t kMaxApplicants = 64;
    if (!is_byzantine_mode() || !key || TRY(read_member_key(store_, node))) return {};
    LabelsOfNodes stored = TRY(read_labels(store_));
    const ClusterChange admission{ClusterChange::Kind::kAdmit, node,
                                  to_string(changed(stored[node], labels)), address, *key};
    const std::lock_guard lock(mutex_);
    if (applicants_.size() >= kMaxApplicants && !applicants_.contains(node)) return {};
    Applicant& applicant = applicants_[node];
    if (applicant.admission != admission) applicant = {admission, clock_.wall_micros(), {}};
    applicant.expires = Deadline::after(std::chrono::minutes(1));
    return {};
}

Result<bool> Governance::authorize_join(RaftNode node, const std::string& address,
                                        std::string_view approval) {
    const GovernedState state = TRY(this->state());
    if (!state.is_governed()) return true;
    if (state.is_member(node)) {
        if (state.address_of(node) != address) TRY(log_approval(approval));
        return false;
    }
    for (const Applicant& applicant : applicants(state)) {
        if (applicant.admission.node != node) continue;
        if (!state.is_approved(applicant.admission))
            return lacks_approvals(state, applicant.admission);
        const RaftNode old = replaced_node(applicant.admission.labels);
        if (old == 0 || state.standing(old).quarantined) return true;
        return error(SqlState::kObjectNotInPrerequisiteState,
                     "the replacement of node {} is approved, but that node is not quarantined yet",
                     old)
            .hint(fmt::format("If this persists, have an operator approve proposal {} again.",
                              applicant.admission.id()));
    }
    return Error(SqlState::kCannotConnectNow, "too many nodes are waiting for their admission");
}

Status Governance::log_approval(std::string_view entry) {
    if (replica_.leadership().leader != replica_.self())
        return Error(SqlState::kCannotConnectNow, "the contacted node is not the leader");
    const SystemEntryVerdict verdict = is_entry_of(Approve::kId, entry)
                                           ? TRY(state()).check(entry, replica_.signing())
                                           : SystemEntryVerdict::kRejected;
    if (verdict == SystemEntryVerdict::kRejected)
        return Error(SqlState::kProtocolViolation,
                     "could not record the approval: it is too long, malformed, or not signed with "
                     "the node's recorded key");
    if (verdict == SystemEntryVerdict::kIgnored) return outdated_approval();
    Status logged = replica_.propose_and_wait(std::string(entry));
    if (!logged.ok() && logged.error().state() == SqlState::kSerializationFailure)
        return outdated_approval();
    return logged;
}

Status Governance::log_change(std::string entry) {
    if (is_byzantine_mode() && !is_well_formed_system_entry(entry)) return malformed_proposal();
    const GovernedState state = TRY(this->state());
    if (const std::optional<ClusterChange> change = state.change_of(entry);
        change && !state.is_approved(*change))
        return lacks_approvals(state, *change);
    Status logged = replica_.propose_and_wait(std::move(entry));
    if (!logged.ok() && logged.error().state() == SqlState::kSerializationFailure)
        return Error(SqlState::kCannotConnectNow, "another cluster change came first");
    return logged;
}

Status Governance::limit_transfers(RaftNode peer, std::uint64_t group) {
    if (!is_byzantine_mode()) return {};
    const std::lock_guard lock(mutex_);
    std::erase_if(next_transfers_, [](const auto& each) { return each.second.passed(); });
    if (next_transfers_.try_emplace({peer, group}, Deadline::after(std::chrono::seconds(3))).second)
        return {};
    return error(SqlState::kCannotConnectNow,
                 "node {} has requested a leadership transfer too recently", peer);
}

}  // namespace aerolith
