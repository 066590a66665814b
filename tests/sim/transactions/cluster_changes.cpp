#include "sim/transactions/cluster_changes.h"

#include "cluster/commands/list.h"
#include "cluster/state/governed_state.h"
#include "sim/replica/sim_signatures.h"

namespace aerolith::sim {

constexpr RaftNode kIntruder = 9;

static SigningOptions signing_of_operator(RaftNode node, const RaftReplica& replica) {
    SigningOptions signing = replica.signing();
    signing.signatures = std::make_shared<SimSignatures>(node);
    return signing;
}

void propose_with_approvals(RaftReplica& leader, MvccStore& store, std::string entry) {
    const GovernedState state = GovernedState::read(store).value();
    const std::optional<ClusterChange> change = state.change_of(entry);
    for (RaftNode node = 1; change && node <= state.approvals_needed(); ++node)
        leader.propose(
            encode_entry(state.sign(node, signing_of_operator(node, leader), 0, *change)), {},
            [](const Status&) {});
    leader.propose(std::move(entry), {}, [](const Status&) {});
}

std::string unapproved_change(RaftNode liar, Random& random) {
    const MemberKey key{SimSignatures::key_of(liar)};
    switch (random.below(5)) {
        case 0:
            return encode_entry(SetMember{1, "127.0.0.1:1", key});
        case 1:
            return encode_entry(SetMember{kIntruder, "127.0.0.1:9", key});
        case 2:
            return encode_entry(SetMember{1, {}});
        case 3:
            return encode_entry(SetAdminState{1, {.quarantined = true}});
        default:
            return encode_entry(SetReplication{{ReplicationMode::kUnsigned, 1, true}});
    }
}

std::vector<std::string> change_with_replayed_approval(const RaftReplica& liar) {
    const GovernedState first;
    const ClusterChange change{ClusterChange::Kind::kLabel, 1, "zone=a"};
    const SigningOptions honest = signing_of_operator(1, liar);
    const std::string approval = encode_entry(first.sign(1, honest, 1, change));
    return {approval, encode_entry(first.sign(1, honest, 2, change, true)), approval,
            encode_entry(first.sign(liar.self(), liar.signing(), 1, change)),
            encode_entry(SetLabels{1, change.labels})};
}

void demote_founder(RaftReplica& liar) {
    liar.request([](RaftCore& core) { return core.change_role(1, RaftRole::kStandby); },
                 [](RaftOutcome) {});
}

std::string find_unapproved_change(const RaftReplica& replica, MvccStore& store) {
    const GovernedState state = GovernedState::read(store).value();
    const PublicKey key = SimSignatures::key_of(1);
    if (read_member_key(store, 1).value().value_or(key) != key) return "a key";
    if (state.is_member(kIntruder) || is_removed_member(store, 1).value()) return "the members";
    if (state.standing(1) != NodeAdminState()) return "an administrative state";
    if (!state.labels_of(1).empty()) return "a label";
    if (read_mode_change(store).value()) return "the mode";
    const RaftConfiguration roles = replica.status().configuration;
    return std::ranges::count(roles, RaftRole::kStandby, &RaftMember::role) > 0 ? "the voters" : "";
}

}  // namespace aerolith::sim
