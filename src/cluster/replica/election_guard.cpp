#include "cluster/replica/election_guard.h"

#include "cluster/commands/group_commit.h"

namespace aerolith {

std::int64_t ElectionGuard::refresh() {
    const std::int64_t now = clock_.monotonic_nanos();
    const RaftTerm term = announced_ ? announced_->term : gate_.term();
    if (term != agreement_.term()) {
        admission_.note_new_term(now);
        complaints_.clear();
        own_complaint_.reset();
        has_caught_leader_ = has_reported_ = false;
        included_at_ = now;
    }
    agreement_.set_state(term, announced_ ? announced_->configuration : gate_.log().members());
    if (gate_.leads()) note_leader({gate_.term(), raft_.self});
    return now;
}

void ElectionGuard::note_leader(const Leadership& leader) {
    known_voter_at_ = leader_contact_at_ = clock_.monotonic_nanos();
    admission_.note_leader(leader, leader_contact_at_);
}

RaftNode ElectionGuard::live_leader(std::int64_t now) const {
    return announced_ || now - leader_contact_at_ <= 2 * timeout() ? known_leader() : 0;
}

void ElectionGuard::note_appended(const RaftAppend& append) {
    constexpr std::size_t kLargeEntryBytes = 1u << 20;
    large_entry_ = std::min(large_entry_, append.first - 1);
    for (std::size_t i = 0; i < append.entries.size(); ++i) {
        const std::string& data = *append.entries[i].data;
        if (data.size() > kLargeEntryBytes ||
            LoggedParts::step_of(data) != LoggedParts::Step::kNone)
            large_entry_ = append.first + i;
    }
}

bool ElectionGuard::admits(const RaftMessage& message, bool is_released) {
    const std::int64_t now = refresh();
    if (!admission_.passes_bars(message, now)) return false;
    if (!guards(SigningGuards::kTerms)) return true;
    if (message.term < gate_.term() && std::holds_alternative<AppendEntries>(message.body)) {
        outdated_leader_ = message.from;
        outdated_leader_at_ = now;
    }
    const auto& votes = gate_.attestations().votes();
    const auto own_vote = votes.find({message.term, message.from});
    const TermAdmission::Proofs proofs{
        gate_.is_elected(message.term, message.from),
        own_vote != votes.end() && own_vote->second.statement.candidate == message.from,
        is_released};
    if (admission_.admits(message, proofs, now)) return true;
    ++status_.ignored_messages;
    return false;
}

void ElectionGuard::receive(RaftNode from, const TermReport& report) {
    const std::int64_t now = refresh();
    agreement_.note_report(from, report, now);
    // The term and the members of a dormant replica are only the claim of one node.
    if (announced_) return;
    if (agreement_.is_listed(now)) known_voter_at_ = now;
    std::set<RaftNode> complainers;  // a report causes one verification for each member at most
    for (const SignedAttestation& complaint : report.complaints)
        if (complainers.insert(complaint.statement.signer).second) take_complaint(complaint, now);
    agreement_.join_others();
    charge_complaints(now);
    if (report.wants_reply) send_report(from, own_report(now), now);
}

void ElectionGuard::take_complaint(const SignedAttestation& attestation, std::int64_t now) {
    const Attestation& complaint = attestation.statement;
    const RaftNode complainer = complaint.signer;
    const auto known = complaints_.find(complainer);
    if (complaint.kind != AttestationKind::kComplaint || complaint.term <= agreement_.term() ||
        gate_.convicted().contains(complainer))
        return;
    const bool is_new = known == complaints_.end();
    const bool is_allowed = budget_.allows(complainer, admission_.leader(), now) ||
                            !guards(SigningGuards::kComplaintBudget);
    if ((!is_new && (known->second.is_charged || !is_allowed)) ||
        !has_valid_signature(gate_.context(), *signing_.signatures, attestation))
        return;
    complaints_.insert_or_assign(complainer, Complaint{attestation});
    if (is_allowed)
        agreement_.want(std::min(complaint.term, agreement_.term() + kMaxSkippedTerms));
    else
        ++status_.ignored_complaints;
}

/// A complaint is charged even beyond its budget if it takes effect through other members. Otherwise a faulty node
/// could use the budget that it has at each member in turn.
void ElectionGuard::charge_complaints(std::int64_t now) {
    if (agreement_.wanted() == agreement_.term()) return;
    const RaftNode leader = admission_.leader();
    for (auto& [complainer, complaint] : complaints_) {
        if (std::exchange(complaint.is_charged, true)) continue;
        budget_.spend(complainer, leader, std::max<std::size_t>(agreement_.faults(), 1), now);
        ++status_.honoured_complaints;
        if (complainer != raft_.self && leader != 0)
            report_deposition({agreement_.term(), leader,
                               fmt::format("node {} has complained about it", complainer),
                               complainer});
    }
}

void ElectionGuard::report_deposition(Deposition deposition) {
    if (!std::exchange(has_reported_, true) && on_deposition_)
        on_deposition_(raft_.group, deposition);
}

void ElectionGuard::set_own_complaint(RaftTerm term) {
    if (term == 0) return own_complaint_.reset();
    if (own_complaint_ && own_complaint_->statement.term == term) return;
    const Attestation complaint{AttestationKind::kComplaint, raft_.self, term};
    own_complaint_ = sign_attestations(gate_.context(), *signing_.signatures, {complaint}).front();
}

void ElectionGuard::complain(RaftTerm term, std::string reason) {
    const std::int64_t now = refresh();
    if (term != agreement_.term() || std::exchange(has_caught_leader_, true)) return;
    report_deposition({term, known_leader(), std::move(reason)});
    set_own_complaint(term + 1);
    if (announced_) return;
    take_complaint(*own_complaint_, now);
    agreement_.want(term + 1);
    charge_complaints(now);
}

RaftTerm ElectionGuard::agreed_term() {
    (void)refresh();
    return announced_ ? 0 : agreement_.agreed();
}

LeaderWatch::Verdict ElectionGuard::poll_watch(const Turn& turn, std::int64_t now) {
    // The core of a non-voter never gives up its leader.
    const RaftNode leader = is_voter_here() && turn.has_leader ? known_leader() : live_leader(now);
    LeaderWatch::Observation seen;
    seen.term = agreement_.term();
    seen.is_leader_answerable =
        leader != 0 && leader != raft_.self && !turn.is_busy && guards(SigningGuards::kProgress);
    seen.is_in_contact = agreement_.is_in_contact(now);
    if (!announced_) {
        seen.has_large_entry = turn.applied < large_entry_;
        seen.applied = turn.applied;
        seen.last_index = gate_.chain().last_index();
        seen.confirmed_elsewhere = agreement_.reached_by(
            agreement_.faults() + 1, [this](RaftNode voter) { return gate_.certified_at(voter); });
        seen.has_applied_term = turn.applied_term == seen.term;
    }
    return watch_.poll(seen, now);
}

/// A leader that serves only some members keeps them from voting. One of the two sides has f + 1 honest voters, and the
/// other side then complains.
RaftTerm ElectionGuard::poll_exclusion(const Turn& turn, std::int64_t now) {
    const RaftNode leader = live_leader(now);
    RaftTerm term = 0;
    if (leader == 0) {
        const bool is_ahead = outdated_leader_ != 0 && now - outdated_leader_at_ <= 2 * timeout();
        term = std::max(agreement_.term_to_rejoin(now), is_ahead ? gate_.term() : 0);
    } else if (leader != raft_.self && is_voter_here() && agreement_.are_others_leaderless(now)) {
        term = agreement_.term() + 1;
    }
    if (term == 0 || turn.is_busy || turn.is_receiving || !guards(SigningGuards::kTerms))
        included_at_ = now;
    return now - included_at_ >= kExcludedTimeouts * timeout() ? term : 0;
}

void ElectionGuard::end_turn(const Turn& turn) {
    using Lateness = LeaderWatch::Lateness;
    announced_ = turn.announced ? std::optional(*turn.announced) : std::nullopt;
    const std::int64_t now = refresh();
    const RaftTerm term = agreement_.term();
    const RaftNode leader = live_leader(now);
    const auto& votes = gate_.attestations().votes();
    for (auto each = votes.lower_bound({term, 0});
         leader == 0 && each != votes.end() && each->first.first == term; ++each)
        if (each->second.statement.candidate == each->first.second)
            admission_.note_candidacy(term, each->first.second);

    const LeaderWatch::Verdict verdict = poll_watch(turn, now);
    const Lateness lateness = std::max(verdict.log, verdict.requests);
    if (lateness == Lateness::kOverdue)
        report_deposition({term, known_leader(),
                           verdict.log == Lateness::kOverdue
                               ? "it does not advance this node's log"
                               : "it does not complete this node's requests",
                           0, true});
    // A complaint about a delay is withdrawn when the delay ends.
    const bool complains = has_caught_leader_ || lateness == Lateness::kOverdue;
    set_own_complaint(std::max(poll_exclusion(turn, now), complains ? term + 1 : 0));

    TermReport report = own_report(now);
    const bool reports_terms = is_voter_here() && guards(SigningGuards::kTerms);
    report.wants_reply = own_complaint_ || lateness != Lateness::kNone ||
                         (is_voter_here() && report.wanted > term) ||
                         (reports_terms && leader == 0);
    const bool is_due = report == sent_ ? report.wants_reply && now >= repeat_at_
                                        : report.wants_reply || reports_terms;
    sent_ = report;
    if (!is_due) return;
    repeat_at_ = now + 2 * nanos(raft_.heartbeat);
    std::set<RaftNode> receivers = voters_of(agreement_.members());
    if (own_complaint_ && outdated_leader_ != 0) receivers.insert(outdated_leader_);
    receivers.erase(raft_.self);
    for (const RaftNode to : receivers) send_report(to, report, now);
}

/// A complaint counts as its sender's wish for a term, so that f + 1 complaints need no budget.
TermReport ElectionGuard::own_report(std::int64_t now) const {
    TermReport report;
    report.term = agreement_.term();
    // A non-voter follows a leader without proof.
    if (is_voter_here()) report.leader = live_leader(now);
    report.wanted = agreement_.wanted();
    if (own_complaint_) {
        report.wanted = std::max(report.wanted, own_complaint_->statement.term);
        report.complaints.push_back(*own_complaint_);
    }
    for (const auto& [complainer, complaint] : complaints_)
        if (complaint.is_charged && !(own_complaint_ && complainer == raft_.self))
            report.complaints.push_back(complaint.attestation);
    return report;
}

void ElectionGuard::send_report(RaftNode to, TermReport report, std::int64_t now) const {
    report.lists_receiver = is_voter(agreement_.members(), to);
    RaftFrame frame;
    frame.sent_at = now;
    frame.certified = gate_.certified();
    frame.report = std::move(report);
    send_(to, encode_frame(frame));
}

std::int64_t ElectionGuard::next_turn() const {
    const std::int64_t now = clock_.monotonic_nanos();
    return own_complaint_ || watch_.is_waiting(now) ? now + 2 * nanos(raft_.heartbeat) : INT64_MAX;
}

std::optional<RaftNode> ElectionGuard::successor(RaftNode to, const RaftCore& core) const {
    std::set<RaftNode> barred = budget_.barred(clock_.monotonic_nanos());
    barred.erase(raft_.self);
    if (barred.contains(to)) return std::nullopt;
    if (to != 0 || barred.empty()) return to;
    std::optional<RaftNode> best;
    for (const RaftNode voter : voters_of(agreement_.members()))
        if (voter != raft_.self && !barred.contains(voter) &&
            (!best || core.match_index(voter) > core.match_index(*best)))
            best = voter;
    return best;
}

bool ElectionGuard::is_known_voter() const {
    return guards(SigningGuards::kTerms) &&
           max_faulty_voters(ReplicationMode::kByzantine, count_voters(gate_.log().members())) >
               0 &&
           clock_.monotonic_nanos() - known_voter_at_ < kExcludedTimeouts * timeout();
}

ElectionStatus ElectionGuard::status() const {
    ElectionStatus status = status_;
    status.barred = budget_.barred(clock_.monotonic_nanos());
    return status;
}

}  // namespace aerolith
