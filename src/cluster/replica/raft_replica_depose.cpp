// Byzantine mode: how members depose a leader, and prove its lies about transactions. A complaint needs no proof and
// accuses no node; ElectionGuard limits its effect.
#include "cluster/replica/raft_replica.h"
#include "cluster/signing/row_proof.h"

namespace aerolith {

void RaftReplica::depose(RaftTerm term, std::string reason) {
    enqueue([this, term, reason = std::move(reason)] {
        if (gate_.is_byzantine_mode()) elections_.complain(term, reason);
    });
}

/// The new term has no leader. Its members reject the messages of the deposed one, and then elect another.
void RaftReplica::enter_agreed_term() {
    const RaftTerm term = elections_.agreed_term();
    if (term <= hard_state_.term) return;
    published_lease_.revoke();
    timers_.clear_leader_contact();
    take(core_->raise_term(term));
}

/// Only this thread writes status_, so reading it needs no lock.
void RaftReplica::watch_leader() {
    ElectionGuard::Turn turn;
    if (is_dormant()) turn.announced = &status_;
    turn.has_leader = status_.leader != 0;
    turn.is_busy = !is_dormant() && (lacks_state() || is_applying_ || !committed_.empty());
    turn.is_receiving = timers_.may_vote(runtime_.clock.monotonic_nanos()) && leader_is_sending();
    turn.applied = machine_.applied().index;
    turn.applied_term = machine_.applied().term;
    elections_.end_turn(turn);
}

// Only two entries of one term prove the lie: the timestamps of an earlier term are not this
// leader's, and the replicas may have rejected them.
void RaftReplica::dispute_timestamp(const CommitDecision& decision) {
    depose(decision.term, "it assigned a commit timestamp that is too low");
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
