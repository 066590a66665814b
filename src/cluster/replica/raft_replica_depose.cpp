// Byzantine mode: how members depose a leader that lies about transactions, and prove the lie.
//
// A member that catches the leader of a term stops following it and sends a complaint to the other
// members, which do the same until the next term begins. A complaint needs no proof and accuses no
// node: any member can force an election anyway, by sending a message with a higher term.
#include "cluster/replica/raft_replica.h"
#include "cluster/signing/row_proof.h"

namespace aerolith {

void RaftReplica::depose(RaftTerm term, std::string reason) {
    enqueue([this, term, reason = std::move(reason)] { take_complaint({term, 0, reason}); });
}

void RaftReplica::take_complaint(Deposition deposition) {
    if (!gate_.is_byzantine_mode() || deposition.term != hard_state_.term || is_deposed()) return;
    deposition.leader = core_->status().leader;
    deposed_.depose(deposition, runtime_.clock.monotonic_nanos(), options_.raft.election_timeout);
    timers_.clear_leader_contact();
    if (options_.on_deposition) options_.on_deposition(group(), deposition);
}

void RaftReplica::complain() {
    const std::int64_t now = runtime_.clock.monotonic_nanos();
    if (!deposed_.poll_complaint(now, options_.raft.heartbeat)) return;
    RaftFrame frame;
    frame.sent_at = now;
    frame.certified = gate_.certified();
    frame.deposed = hard_state_.term;
    const std::string bytes = encode_frame(frame);
    for (const RaftMember& member : core_->status().configuration) {
        if (member.id != self() && member.role != RaftRole::kSpare) send_(member.id, bytes);
    }
}

SignedAttestation RaftReplica::attest_commit(RaftTerm term, RaftIndex index,
                                             const Origin& origin) const {
    Attestation statement{AttestationKind::kCommitted, self(), term, index};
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
