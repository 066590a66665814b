#include "cluster/replica/raft_lease.h"

#include <algorithm>
#include <vector>

namespace aerolith {

void RaftLease::heard(RaftNode leader, RaftTerm term, std::int64_t sent_at, bool released) {
    if (leader == last_sender_ && term == heard_.term && sent_at <= heard_.sent_at) return;
    last_sender_ = leader;
    heard_ = {term, sent_at, released};
}

std::int64_t RaftLease::echo_to(RaftNode member, RaftTerm term) const {
    return member == last_sender_ && term == heard_.term ? heard_.sent_at : 0;
}

void RaftLease::echoed(RaftNode member, RaftTerm term, std::int64_t sent_at) {
    Contact& echo = echoes_[member];
    if (term > echo.term || (term == echo.term && sent_at > echo.sent_at))
        echo = {term, sent_at, false};
}

std::int64_t RaftLease::followed_at(const RaftConfiguration& members, RaftTerm term,
                                    std::int64_t now, ReplicationMode mode) const {
    std::vector<std::int64_t> sent;
    for (const RaftMember& member : members) {
        if (member.role != RaftRole::kVoter) continue;
        const auto echo = echoes_.find(member.id);
        const bool heard = echo != echoes_.end() && echo->second.term == term;
        sent.push_back(member.id == self_ ? now : heard ? echo->second.sent_at : 0);
    }
    if (sent.empty()) return 0;
    // Take the oldest send time among the quorum with the newest ones. Any other quorum intersects it.
    const auto last = sent.begin() + static_cast<std::ptrdiff_t>(quorum_of(mode, sent.size()) - 1);
    std::ranges::nth_element(sent, last, std::greater{});
    return *last;
}

std::int64_t RaftLease::until(const RaftConfiguration& members, RaftTerm term, std::int64_t now,
                              ReplicationMode mode) const {
    if (released_) return 0;
    const std::int64_t followed = followed_at(members, term, now, mode);
    return followed == 0 || followed < valid_from_ ? 0 : followed + span_;
}

}  // namespace aerolith
