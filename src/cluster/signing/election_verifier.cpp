#include "cluster/signing/election_verifier.h"

namespace aerolith {

void ElectionVerifier::take_election_proofs(RaftNode from, Backing& backing) {
    highest_[from] = backing.highest;
    const auto& said = backing.new_term;
    if (!said || said->leader != from || said->term < member_.term) return;
    if (elected_ != std::pair(said->term, from) &&
        is_elected(member_.verifier(), *said, log_.members()))
        elected_ = {said->term, from};
    if (accepted_.term != said->term) new_term_ = std::move(backing.new_term);
}

void ElectionVerifier::accept_new_term() {
    if (!new_term_ || new_term_->term != member_.term || accepted_.term == member_.term) return;
    const auto start = log_.term_starts().find(member_.term);
    if (start == log_.term_starts().end() || start->second <= log_.chain().base_index()) return;
    const Certificate& base = new_term_->base;
    const Digest* head = log_.chain().head_at(base.index);
    if (base.term != 0 && !head) return;
    const AttestationVerifier judge = member_.verifier();
    bool holds = is_elected(judge, *new_term_, log_.configuration_at(start->second - 1));
    if (base.term != 0) {
        holds = holds && base.index < start->second && *head == base.head &&
                log_.chain().term_at(base.index) == base.term &&
                judge.certifies(base, AttestationKind::kAck, log_.configuration_at(base.index));
    }
    if (holds) {
        accepted_ = {base.index, member_.term, base.head};
        if (base.rank() > certificates_.certificate().rank()) certificates_.adopt(base);
    } else {
        ++member_.refused;
    }
    new_term_.reset();
}

/// Elections compare certificates, but the core compares log ends. The request is therefore rewritten to a log equal to
/// the local one, or to an empty log. If neither side has a certificate it is left alone, because the longest log has
/// everything committed before the mode change.
void ElectionVerifier::rewrite_vote_request(const RaftMessage& message,
                                            RequestVote& request) const {
    const auto told = highest_.find(message.from);
    const bool is_high =
        told != highest_.end() && told->second >= certificates_.certificate().rank();
    if (is_high && told->second == CertificateRank()) return;
    request.last_index = is_high ? log_.chain().last_index() : 0;
    request.last_term = is_high ? log_.chain().term_at(log_.chain().last_index()) : 0;
}

/// Includes this replica's own vote even if it is no longer a voter; the receivers decide which votes count.
NewTerm ElectionVerifier::own_new_term() const {
    NewTerm own{member_.term, member_.self, {}, base_};
    for (auto vote = attestations_.votes().lower_bound({member_.term, 0});
         vote != attestations_.votes().end() && vote->first.first == member_.term; ++vote) {
        const Attestation& said = vote->second.statement;
        if (said.candidate == member_.self &&
            CertificateRank(said.certified_term, said.certified_index) <= base_.rank())
            own.votes.push_back(vote->second);
    }
    return own;
}

/// Only entries of the current term are acknowledged, and only after the leader's NewTerm has been verified. A
/// certificate of the term also suffices, since its signers have verified the NewTerm.
bool ElectionVerifier::may_acknowledge(RaftIndex index) const {
    if (log_.chain().term_at(index) != member_.term) return false;
    if (member_.leads || !member_.guards(SigningGuards::kNewTerm)) return true;
    if (certificates_.certificate().term == member_.term)
        return index >= certificates_.certificate().index;
    return accepted_.term == member_.term && index >= accepted_.index;
}

/// Certified entries may be replaced only by a message that includes all entries up to a higher certificate, so that
/// the log always matches one of the two.
bool ElectionVerifier::has_higher_base(const RaftMessage& message, RaftIndex prev,
                                       std::span<const RaftEntry> entries,
                                       const std::vector<ChainLink>& links) {
    auto is_higher = [&](const Certificate& each) {
        return each.rank() > certificates_.certificate().rank() && each.index > prev &&
               each.index <= prev + links.size() &&
               links[each.index - prev - 1].head == each.head &&
               links[each.index - prev - 1].term == each.term;
    };
    auto members_at_end = [&](std::size_t count) {
        for (; count > 0; --count) {
            if (entries[count - 1].kind == RaftEntryKind::kConfiguration)
                return decode_configuration(*entries[count - 1].data).value();
        }
        return log_.configuration_at(prev);
    };
    const AttestationVerifier judge = member_.verifier();
    // A higher certificate by itself proves that the local one was superseded.
    const auto heard = certificates_.unmatched().find(message.from);
    if (heard != certificates_.unmatched().end() && heard->second.term <= message.term &&
        is_higher(heard->second) &&
        judge.certifies(heard->second, AttestationKind::kAck,
                        members_at_end(heard->second.index - prev))) {
        certificates_.adopt(Certificate(heard->second));
        return true;
    }
    if (!new_term_ || new_term_->term != message.term || new_term_->leader != message.from ||
        !is_higher(new_term_->base))
        return false;
    const Certificate& base = new_term_->base;
    const auto begin = std::ranges::find(links, message.term, &ChainLink::term);
    if (!is_elected(judge, *new_term_,
                    members_at_end(static_cast<std::size_t>(begin - links.begin()))) ||
        !judge.certifies(base, AttestationKind::kAck, members_at_end(base.index - prev)))
        return false;
    certificates_.adopt(base);
    return true;
}

}  // namespace aerolith
