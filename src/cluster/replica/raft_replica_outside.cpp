// Spare replicas: they receive no log, because their node stores none of the group's rows.
#include "cluster/replica/raft_replica.h"
#include "cluster/shards/shard_map.h"

namespace aerolith {

void RaftReplica::hear_of_lead(RaftNode leader, RaftTerm term, RaftConfiguration members) {
    ToldLead told{leader, term, std::move(members)};
    {
        std::lock_guard lock(mutex_);
        if (term < told_lead_.term || told == told_lead_) return;
        told_lead_ = std::move(told);
    }
    look_again();
}

/// A replica can be promoted by an entry that never commits. The next leader sends it no log, so the entry is never
/// overwritten, and an announcement from a later term must override it.
bool RaftReplica::take_hearsay(RaftStatus& status) const {
    if (group() == kLocalGroup) return false;
    std::lock_guard lock(mutex_);
    const bool is_superseded =
        status.uncommitted_configuration != 0 && status.uncommitted_configuration < told_lead_.term;
    if (is_voter(status.configuration, self()) && !is_superseded) return false;
    if (told_lead_.term < status.term) return !find_member(status.configuration, self());
    const RaftMember* own = find_member(told_lead_.members, self());
    if (own && own->role != RaftRole::kSpare) return false;
    status.leader = told_lead_.leader;
    status.term = told_lead_.term;
    status.configuration = told_lead_.members;
    return true;
}

}  // namespace aerolith
