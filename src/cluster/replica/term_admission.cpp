#include "cluster/replica/term_admission.h"

#include <utility>

namespace aerolith {

void TermAdmission::note_leader(const Leadership& leader, std::int64_t now) {
    active_at_ = now;
    if (std::exchange(leader_, leader) != leader) note_candidacy(leader.term, leader.leader);
}

void TermAdmission::note_candidacy(RaftTerm term, RaftNode candidate) {
    candidacies_.emplace(term, candidate);
    while (candidacies_.size() > 8 * (agreement_.faults() + 1))
        candidacies_.erase(candidacies_.begin());
}

bool TermAdmission::is_frequent(RaftNode candidate) const {
    std::map<RaftNode, std::size_t> counts;
    for (const auto& [term, node] : candidacies_) ++counts[node];
    const std::size_t own = counts[candidate];
    std::size_t comparable = 0;  // includes the candidate
    for (const auto& [node, count] : counts) comparable += count + kFrequentExcess > own;
    return own >= kFrequentExcess && comparable <= agreement_.faults();
}

bool TermAdmission::passes_bars(const RaftMessage& message, std::int64_t now) const {
    return !std::holds_alternative<RequestVote>(message.body) ||
           now - active_at_ >= kBarredDelay * timeout_ ||
           !budget_.barred(now).contains(message.from);
}

bool TermAdmission::admits(const RaftMessage& message, const Proofs& proofs, std::int64_t now) {
    const RaftTerm term = agreement_.term();
    // The core rejects old terms.
    if (message.term < term || agreement_.faults() == 0 || !is_voter(agreement_.members(), self_))
        return true;
    if (const auto* request = std::get_if<RequestVote>(&message.body))
        return admits_request(message, *request, proofs, now);
    if (const auto* vote = std::get_if<RequestVoteResult>(&message.body))
        return vote->pre_vote ? vote->granted && message.term == term + 1 : message.term == term;
    if (std::holds_alternative<AppendEntriesResult>(message.body)) return message.term == term;
    if (std::holds_alternative<TimeoutNow>(message.body))
        return message.term == term && message.from == leader();
    if (message.term == leader_.term) return message.from == leader_.leader;
    return proofs.is_elected || agreement_.is_vouched_for({message.term, message.from});
}

/// A pre-vote request must meet the same conditions as the vote request that follows it.
bool TermAdmission::admits_request(const RaftMessage& message, const RequestVote& request,
                                   const Proofs& proofs, std::int64_t now) {
    // No honest member is then more than one term ahead of f + 1 honest members.
    if (message.term > std::max(agreement_.agreed(), leader_.term) + 1) return false;
    if (request.candidate != message.from || !(request.pre_vote || proofs.is_standing))
        return false;
    const bool is_suspect = is_frequent(message.from);
    const bool is_transfer = request.disrupt_leader && proofs.is_released && leader() != 0 &&
                             leader() != message.from && !(is_suspect && is_frequent(leader()));
    const std::int64_t quiet = now - active_at_;
    if (!is_transfer && is_suspect && quiet < kFrequentDelay * timeout_) return false;
    // An election that is under way has time to finish.
    if (!is_transfer && message.term > agreement_.term() && quiet < timeout_ / 2) return false;
    // Each granted request restarts the voter's election timer.
    return request.pre_vote ||
           std::exchange(requested_in_[message.from], message.term) != message.term;
}

}  // namespace aerolith
