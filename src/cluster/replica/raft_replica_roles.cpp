// Replicas whose node stores none of the group's rows: dormant ones, which receive no log, and witnesses, which do.
#include "cluster/replica/raft_replica.h"
#include "cluster/shards/group_directory.h"
#include "cluster/shards/shard_map.h"
#include "cluster/state/state_names.h"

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
/// overwritten, and an announcement from a later term must override it. The same holds for the voters that
/// force_sole_voter() has dropped.
bool RaftReplica::apply_leader_announcement(RaftStatus& status) const {
    if (group() == kSystemGroup) return false;
    std::lock_guard lock(mutex_);
    const bool is_superseded = status.term < announced_leader_.term ||
                               (status.uncommitted_configuration != 0 &&
                                status.uncommitted_configuration < announced_leader_.term);
    if (is_voter(status.configuration, self()) &&
        (!is_superseded || (gate_.is_byzantine_mode() && elections_.is_known_voter())))
        return false;
    if (announced_leader_.term < status.term) return !find_member(status.configuration, self());
    const RaftMember* own = find_member(announced_leader_.members, self());
    if (own && own->role != RaftRole::kSpare) return false;
    status.leader = announced_leader_.leader;
    status.term = announced_leader_.term;
    status.configuration = announced_leader_.members;
    return true;
}

RaftNode RaftReplica::planned_witness() const {
    const Result<GroupDirectory> directory = GroupDirectory::read(store_);
    const GroupSpec* spec = directory.ok() ? directory->find(group()) : nullptr;
    return spec ? spec->witness : 0;
}

bool RaftReplica::is_in_contact(RaftNode node) const {
    return node == self() || runtime_.clock.monotonic_nanos() - options_.last_contact(node) <=
                                 nanos(options_.raft.election_timeout);
}

Status RaftReplica::load_witness_record() {
    std::string value;
    is_witness_ = TRY(store_.get_state(state_names::group_record(group(), kWitnessRecord), value));
    return {};
}

/// A witness must be electable, because it can have committed entries that the surviving member lacks. The successor is
/// random, because another voter may lack the rows too.
void RaftReplica::hand_over_as_witness() {
    if (!core_->leads() || lease_.released() || machine_.applied().term != hard_state_.term) return;
    std::vector<RaftNode> ready;
    for (const RaftMember& member : core_->status().configuration)
        if (member.role == RaftRole::kVoter && member.id != self() && is_in_contact(member.id) &&
            core_->match_index(member.id) >= applied_index())
            ready.push_back(member.id);
    if (!ready.empty()) take(begin_handover(ready[runtime_.random.next() % ready.size()]));
}

}  // namespace aerolith
