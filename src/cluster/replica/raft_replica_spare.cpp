// Spare replicas: they receive no log, because their node stores none of the group's rows.
#include "cluster/replica/raft_replica.h"
#include "cluster/shards/shard_map.h"

namespace aerolith {

void RaftReplica::on_leader_announcement(RaftNode leader, RaftTerm term,
                                         RaftConfiguration members) {
    AnnouncedLeader told{leader, term, std::move(members)};
    {
        std::lock_guard lock(mutex_);
        if (term < announced_leader_.term || told == announced_leader_) return;
        announced_leader_ = std::move(told);
    }
    look_again();
}

/// A replica can be promoted by an entry that never commits. The next leader sends it no log, so the entry is never
/// overwritten, and an announcement from a later term must override it.
bool RaftReplica::apply_leader_announcement(RaftStatus& status) const {
    if (group() == kSystemGroup) return false;
    std::lock_guard lock(mutex_);
    const bool is_superseded = status.uncommitted_configuration != 0 &&
                               status.uncommitted_configuration < announced_leader_.term;
    if (is_voter(status.configuration, self()) && !is_superseded) return false;
    if (announced_leader_.term < status.term) return !find_member(status.configuration, self());
    const RaftMember* own = find_member(announced_leader_.members, self());
    if (own && own->role != RaftRole::kSpare) return false;
    status.leader = announced_leader_.leader;
    status.term = announced_leader_.term;
    status.configuration = announced_leader_.members;
    return true;
}

}  // namespace aerolith
