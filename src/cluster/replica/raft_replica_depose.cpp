// Byzantine mode: how members depose a leader that lies about transactions, and prove the lie.
//
// A member that catches the leader of a term stops following it and sends a complaint to the other
// members, which do the same until the next term begins. A complaint needs no proof and accuses no
// node: any member can force an election anyway, by sending a message with a higher term.
#include "cluster/replica/raft_replica.h"
#include "cluster/signing/row_proof.h"

namespace aerolith {

namespace {

/// Number of election timeouts for which a deposed leader gets no vote. The ban expires because the group may need that
/// member's log.
constexpr std::int64_t kBannedTimeouts = 10;

}  // namespace

void RaftReplica::depose(RaftTerm term, std::string reason) {
    enqueue([this, term, reason = std::move(reason)] { take_complaint({term, 0, reason}); });
}

void RaftReplica::take_complaint(Deposition deposition) {
    if (!gate_.is_byzantine_mode() || deposition.term != hard_state_.term || is_deposed()) return;
    deposition.leader = core_->status().leader;
    deposed_term_ = deposition.term;
    banned_ = deposition.leader;
    banned_until_ =
        runtime_.clock.monotonic_nanos() + kBannedTimeouts * nanos(options_.raft.election_timeout);
    complain_at_ = 0;
    leader_spoke_at_ = INT64_MIN / 2;
    stir();
    if (options_.on_deposition) options_.on_deposition(group(), deposition);
}

bool RaftReplica::is_from_deposed(const RaftMessage& message) const {
    if (deposed_term_ == 0) [[likely]]
        return false;
    if (std::holds_alternative<RequestVote>(message.body))
        return message.from == banned_ && runtime_.clock.monotonic_nanos() < banned_until_;
    return message.term == deposed_term_ && (std::holds_alternative<AppendEntries>(message.body) ||
                                             std::holds_alternative<InstallSnapshot>(message.body));
}

void RaftReplica::complain() {
    const std::int64_t now = runtime_.clock.monotonic_nanos();
    if (now < complain_at_) return;
    complain_at_ = now + nanos(options_.raft.heartbeat);
    RaftFrame frame;
    frame.sent_at = now;
    frame.certified = gate_.certified();
    frame.deposed = deposed_term_;
    const std::string bytes = encode_frame(frame);
    for (const RaftMember& member : core_->status().configuration) {
        if (member.id != self() && member.role != RaftRole::kSpare) send_(member.id, bytes);
    }
}

SignedAttestation RaftReplica::attest_commit(RaftTerm term, RaftIndex index,
                                             const Origin& origin) const {
    Attestation statement;
    statement.kind = AttestationKind::kCommitted;
    statement.signer = self();
    statement.term = term;
    statement.index = index;
    statement.about = name_of_commit(origin);
    return sign_attestations(gate_.context(), *options_.signing.signatures, {statement}).front();
}

void RaftReplica::dispute_commit(const SignedAttestation& attestation) {
    enqueue([this, attestation] {
        const Attestation& said = attestation.statement;
        std::optional<Evidence> evidence = evidence_of_entries(said.term, {said.index});
        if (!evidence) return;
        evidence->first = attestation;
        gate_.attestations().accuse(std::move(*evidence));
    });
}

// Only two entries of one term prove the lie: the timestamps of an earlier term are not this
// leader's, and the replicas may have rejected them.
void RaftReplica::dispute_timestamp(const CommitDecision& decision) {
    take_complaint({decision.term, 0, "it assigned a commit timestamp that is too low"});
    constexpr RaftIndex kMaxDistance = 1024;
    const RaftEntry* later = core_->entry(decision.index);
    const std::optional<Timestamp> low = later ? commit_of(*later->data) : std::nullopt;
    for (RaftIndex index = decision.index - 1; low && decision.index - index <= kMaxDistance;
         --index) {
        const RaftEntry* earlier = core_->entry(index);
        if (!earlier || earlier->term != decision.term) return;
        const std::optional<Timestamp> high = commit_of(*earlier->data);
        if (!high || *high < *low) continue;
        if (auto evidence = evidence_of_entries(decision.term, {index, decision.index}))
            gate_.attestations().accuse(std::move(*evidence));
        return;
    }
}

std::optional<Evidence> RaftReplica::evidence_of_entries(
    RaftTerm term, const std::vector<RaftIndex>& indexes) const {
    std::optional<Evidence> evidence =
        gate_.attestations().signed_range(term, indexes.front(), indexes.back());
    for (const RaftIndex index : indexes) {
        const RaftEntry* entry = evidence ? core_->entry(index) : nullptr;
        if (!entry || entry->data->size() > Evidence::kMaxEntryBytes) return std::nullopt;
        evidence->entries.push_back(*entry->data);
    }
    return evidence;
}

}  // namespace aerolith
