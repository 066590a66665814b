// Signing of outgoing messages.
#include <set>

#include "cluster/signing/signing_gate.h"

namespace aerolith {

namespace {
constexpr std::size_t kLeadersRemembered = 8;
}

Attestation SigningGate::statement_at(AttestationKind kind, RaftIndex index) const {
    Attestation statement;
    statement.kind = kind;
    statement.signer = self_;
    statement.term = term_;
    statement.index = index;
    statement.head = *chain_.head_at(index);
    return statement;
}

Attestation SigningGate::acknowledgement(RaftIndex index, RaftNode leader) const {
    Attestation ack = statement_at(AttestationKind::kAck, index);
    ack.configuration = members_at(index);
    const SignedAttestation* said = segment(term_, index, leader);
    if (said && said->statement.head == ack.head)
        ack.about = attestation_hash(context_, said->statement);
    return ack;
}

const SignedAttestation* SigningGate::segment(RaftTerm term, RaftIndex index,
                                              RaftNode leader) const {
    const auto found = segments_.find({term, index, leader});
    return found == segments_.end() ? nullptr : &found->second;
}

/// Returns whether this replica's acknowledgement covers the index.
bool SigningGate::has_said(RaftIndex index) const {
    return own_ack_ && own_ack_->statement.term == term_ && own_ack_->statement.index >= index;
}

/// A message of an earlier term gets no attestation, because the log that it refers to may have been replaced.
void SigningGate::prepare(const RaftMessage& message) {
    if (!signs() || message.term != term_) return;
    auto want = [this](const Attestation& statement) {
        if (std::ranges::find(prepared_, statement) == prepared_.end())
            prepared_.push_back(statement);
    };
    auto want_segment = [&](RaftIndex index) {
        if (chain_.head_at(index) && !segment(term_, index, self_))
            want(statement_at(AttestationKind::kSegment, index));
    };
    if (const auto* append = std::get_if<AppendEntries>(&message.body)) {
        if (!append->entries.empty()) want_segment(append->prev_index + append->entries.size());
        const RaftIndex commit = std::min(append->commit, certified_);
        // An acknowledgement that ends at an entry of an earlier term cannot form a certificate.
        const bool backed = has_said(commit) && known_term(own_ack_->statement.index) == term_;
        if (!is_byzantine_mode() && told_[message.to] < commit && !backed && durable_ >= commit)
            want(acknowledgement(durable_, self_));
    } else if (const auto* install = std::get_if<InstallSnapshot>(&message.body)) {
        want_segment(install->snapshot.index);
    } else if (const auto* result = std::get_if<AppendEntriesResult>(&message.body)) {
        const RaftIndex index = result->last_index;
        if (!is_byzantine_mode() && result->rejected == 0 && !has_said(index) &&
            chain_.head_at(index) && index <= durable_)
            want(acknowledgement(index, message.to));
    } else if (const auto* vote = std::get_if<RequestVoteResult>(&message.body)) {
        if (!vote->granted || vote->pre_vote || votes_.contains({term_, self_})) return;
        want(vote_for(message.to));
    } else if (const auto* request = std::get_if<RequestVote>(&message.body)) {
        if (is_byzantine_mode() && !request->pre_vote && !votes_.contains({term_, self_}))
            want(vote_for(self_));
    }
}

void SigningGate::sign() {
    if (prepared_.empty()) return;
    for (SignedAttestation& each :
         sign_attestations(context_, *options_.signatures, std::exchange(prepared_, {}))) {
        const Attestation& said = each.statement;
        switch (said.kind) {
            case AttestationKind::kSegment:
                take_segment(each);
                break;
            case AttestationKind::kAck:
                own_ack_ = std::move(each);
                break;
            case AttestationKind::kCertAck:
                own_certack_ = std::move(each);
                break;
            default:
                votes_.insert_or_assign({said.term, self_}, std::move(each));
        }
    }
    certify();
}

void SigningGate::accompany(const RaftMessage& message,
                            std::vector<SignedAttestation>& statements) const {
    if (!signs() || message.term != term_) return;
    auto add = [&statements](const SignedAttestation& statement) {
        if (std::ranges::find(statements, statement) == statements.end())
            statements.push_back(statement);
    };
    auto add_segment = [&](RaftIndex index) {
        if (const SignedAttestation* said = segment(term_, index, self_)) add(*said);
    };
    if (const auto* append = std::get_if<AppendEntries>(&message.body)) {
        if (!append->entries.empty()) add_segment(append->prev_index + append->entries.size());
        const auto told = told_.find(message.to);
        const RaftIndex commit = std::min(append->commit, certified());
        if (commit > (told == told_.end() ? 0 : told->second))
            add_certificate(commit, message.to, add);
    } else if (const auto* install = std::get_if<InstallSnapshot>(&message.body)) {
        add_segment(install->snapshot.index);
    } else if (const auto* result = std::get_if<AppendEntriesResult>(&message.body)) {
        if (is_byzantine_mode()) {
            if (reach_of(own_ack_) != 0) add(*own_ack_);
            if (reach_of(own_certack_) != 0) add(*own_certack_);
        } else if (result->rejected == 0 && has_said(result->last_index)) {
            add(*own_ack_);
        }
    } else if (const auto* vote = std::get_if<RequestVoteResult>(&message.body)) {
        const auto own = votes_.find({term_, self_});
        if (vote->granted && !vote->pre_vote && own != votes_.end()) add(own->second);
    }
}

/// Includes the newest segment of each recent leader, because equivocation may come to light only in a later term.
std::vector<SignedAttestation> SigningGate::recent_attestations() const {
    std::vector<SignedAttestation> heard;
    std::set<std::pair<RaftTerm, RaftNode>> leaders;
    for (auto each = segments_.rbegin();
         each != segments_.rend() && leaders.size() < kLeadersRemembered; ++each) {
        const Attestation& said = each->second.statement;
        if (said.term <= term_ && leaders.emplace(said.term, said.signer).second &&
            said.signer != self_)
            heard.push_back(each->second);
    }
    for (auto vote = votes_.lower_bound({term_, 0}); vote != votes_.end(); ++vote)
        heard.push_back(vote->second);
    if (own_ack_ && own_ack_->statement.term == term_) heard.push_back(*own_ack_);
    if (reach_of(own_certack_) != 0) heard.push_back(*own_certack_);
    return heard;
}

/// Adds just enough attestations to form a quorum together with the receiver's own.
void SigningGate::add_certificate(RaftIndex index, RaftNode to,
                                  const std::function<void(const SignedAttestation&)>& add) const {
    const AttestationQuorum& all = is_byzantine_mode() ? certacks_ : acks_;
    const std::optional<SignedAttestation>& own = is_byzantine_mode() ? own_certack_ : own_ack_;
    const RaftConfiguration& judges = is_byzantine_mode() ? configuration_at(index) : members();
    const SignedAttestation* receivers = all.of(to, term_);
    const bool receiver_has =
        is_voter(judges, to) && receivers && receivers->statement.index >= index;
    std::size_t missing = quorum_of(options_.replication.mode, count_voters(judges)) - receiver_has;
    if (missing > 0 && reach_of(own) >= index) {
        add(*own);
        missing -= is_voter(judges, self_);
    }
    for (const SignedAttestation* each :
         all.covering(term_, index, to, [this](const Attestation& one) { return agrees(one); })) {
        if (missing == 0) return;
        if (!is_voter(judges, each->statement.signer)) continue;
        add(*each);
        --missing;
    }
}

}  // namespace aerolith
