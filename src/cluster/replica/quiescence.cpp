#include "cluster/replica/quiescence.h"

namespace aerolith {

void Quiescence::record_activity(std::int64_t now) {
    last_activity_at_ = now;
    agreed_.clear();
    proposal_ = {};
    leader_.store(0);
}

void Quiescence::add_agreement(RaftNode follower, const RaftConfiguration& members) {
    agreed_.insert(follower);
    for (const RaftMember& member : members) {
        if (member.id != self_ && member.role != RaftRole::kSpare && !agreed_.contains(member.id))
            return;
    }
    leader_.store(self_);
}

}  // namespace aerolith
