#include "cluster/replica/term_agreement.h"

#include <algorithm>
#include <utility>

namespace aerolith {

void TermAgreement::set_state(RaftTerm term, const RaftConfiguration& members) {
    if (members != members_) members_ = members;
    if (std::exchange(term_, term) == term) return;
    // A wish that this member alone has kept would let f faulty voters end each term below it.
    wanted_ = 0;
    join_others();
}

void TermAgreement::note_report(RaftNode from, const TermReport& report, std::int64_t now) {
    if (from != self_)
        reports_[from] = {{report.term, report.leader}, report.wanted, report.lists_receiver, now};
}

std::uint64_t TermAgreement::reached_by(
    std::size_t count, const std::function<std::uint64_t(RaftNode)>& value_of) const {
    std::vector<std::uint64_t> values;
    values.reserve(members_.size());
    for (const RaftMember& member : members_)
        if (member.role == RaftRole::kVoter) values.push_back(value_of(member.id));
    if (values.size() < count) return 0;
    std::ranges::sort(values, std::greater{});
    return values[count - 1];
}

RaftTerm TermAgreement::wanted_by(std::size_t count) const {
    return reached_by(count, [this](RaftNode voter) -> RaftTerm {
        if (voter == self_) return wanted();
        const auto found = reports_.find(voter);
        return found == reports_.end() ? 0 : found->second.wanted;
    });
}

bool TermAgreement::is_vouched_for(const Leadership& leader) const {
    std::size_t followers = 0;
    for (const auto& [node, report] : reports_) followers += report.leadership == leader;
    return followers > faults();
}

const TermAgreement::Received* TermAgreement::recent_report(RaftNode node, std::int64_t now) const {
    const auto found = reports_.find(node);
    return found != reports_.end() && now - found->second.at <= 2 * timeout_ ? &found->second
                                                                             : nullptr;
}

std::size_t TermAgreement::count_recent(std::int64_t now,
                                        const std::function<bool(const Received&)>& holds) const {
    std::size_t count = 0;
    for (const RaftMember& member : members_) {
        const Received* report = recent_report(member.id, now);
        count += member.role == RaftRole::kVoter && report && holds(*report);
    }
    return count;
}

bool TermAgreement::is_in_contact(std::int64_t now) const {
    return count_recent(now, [](const Received&) { return true; }) + is_voter(members_, self_) >=
           quorum_of(ReplicationMode::kByzantine, count_voters(members_));
}

bool TermAgreement::is_listed(std::int64_t now) const {
    return count_recent(now, [](const Received& each) { return each.lists_receiver; }) > faults();
}

bool TermAgreement::are_others_leaderless(std::int64_t now) const {
    const auto is_leaderless = [](const Received& each) { return each.leadership.leader == 0; };
    return faults() > 0 && count_recent(now, is_leaderless) > faults();
}

RaftTerm TermAgreement::term_to_rejoin(std::int64_t now) const {
    const RaftTerm theirs = reached_by(faults() + 1, [&](RaftNode voter) -> RaftTerm {
        const Received* report = recent_report(voter, now);
        return report ? report->leadership.term : 0;
    });
    if (theirs == 0) return 0;
    if (theirs < term_) return term_;
    const std::size_t followers = count_recent(now, [](const Received& each) {
        return each.lists_receiver && each.leadership.leader != 0;
    });
    return followers > faults() ? theirs + 1 : 0;
}

}  // namespace aerolith
