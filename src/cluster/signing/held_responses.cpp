#include "cluster/signing/held_responses.h"

namespace aerolith {

/// The core would accept a simple majority, so votes are held back until they form a quorum. A vote with a higher
/// certificate than the candidate's does not count.
bool HeldResponses::hold_vote(const RaftMessage& message) {
    const auto vote = attestations_.votes().find({message.term, message.from});
    if (vote == attestations_.votes().end() || vote->second.statement.candidate != member_.self)
        return member_.refuse();
    const Attestation& said = vote->second.statement;
    if (member_.guards(SigningGuards::kNewTerm) &&
        CertificateRank(said.certified_term, said.certified_index) >
            certificates_.certificate().rank())
        return member_.refuse();
    return hold(held_votes_, message);
}

bool HeldResponses::hold(std::map<RaftNode, RaftMessage>& votes, const RaftMessage& message) {
    votes.insert_or_assign(message.from, message);
    std::size_t count = is_voter(log_.members(), member_.self);
    for (const auto& [voter, held] : votes) count += is_voter(log_.members(), voter);
    if (count < quorum_of(member_.options.replication.mode, count_voters(log_.members())))
        return false;
    for (auto& [voter, held] : std::exchange(votes, {})) {
        if (voter != message.from) released_.push_back(std::move(held));
    }
    return true;
}

/// The core commits on a simple majority, so an acknowledgement is reported to it only once confirmed. Responses
/// without a signed acknowledgement are dropped, so that a leader whom no follower accepts steps down.
bool HeldResponses::hold_result(RaftMessage& message, AppendEntriesResult& result) {
    if (result.rejected != 0) return true;
    const RaftIndex limit = shown_limit();
    if (result.last_index <= limit) return true;
    const SignedAttestation* ack = attestations_.acks().of(message.from, message.term);
    if (!ack || ack->statement.index < result.last_index || !log_.agrees(ack->statement))
        return member_.refuse();
    held_results_.insert_or_assign(message.from, message);
    result.last_index = limit;
    return true;
}

void HeldResponses::release_results() {
    const RaftIndex limit = shown_limit();
    for (auto& [member, message] : held_results_) {
        auto& result = std::get<AppendEntriesResult>(message.body);
        auto& shown = shown_[member];
        const RaftIndex now = std::min(result.last_index, limit);
        if (now <= shown) continue;
        shown = now;
        released_.push_back(message);
        std::get<AppendEntriesResult>(released_.back().body).last_index = now;
    }
}

/// Acknowledgements of entries before the current term cannot commit anything, and confirmed entries are already
/// decided, so both are safe to report.
RaftIndex HeldResponses::shown_limit() const {
    const auto start = log_.term_starts().find(member_.term);
    const RaftIndex before =
        start == log_.term_starts().end() ? log_.chain().last_index() : start->second - 1;
    return std::max(before, std::min(certificates_.certified(), log_.chain().last_index()));
}

}  // namespace aerolith
