#include "cluster/groups/leader_balancer.h"

#include "cluster/placement/leader_plan.h"
#include "cluster/raft/raft_configuration.h"
#include "cluster/shards/group_directory.h"
#include "runtime/wait.h"

namespace aerolith {

/// Transfers the leadership if `to` has the log up to `commit`.
static void transfer_if_caught_up(RaftReplica& replica, RaftNode to, RaftIndex commit) {
    replica.request(
        [&replica, to, commit](RaftCore& core) {
            if (core.match_index(to) >= commit) replica.transfer_leadership(to, [](RaftOutcome) {});
            return core.announce_commit();
        },
        [](RaftOutcome) {});
}

void LeaderBalancer::run() {
    const std::int64_t now = clock_.monotonic_nanos();
    const bool leads_none = !may_lead_(groups_.system().self());
    if (now < (leads_none ? gave_away_at_ + kAgainNanos : next_)) return;
    if (!leads_none) return even_out(now);
    gave_away_at_ = now;
    transfer_all_leaderships();
}

RaftNode LeaderBalancer::heir(const RaftReplica& replica, Counts& led) const {
    RaftNode least = 0;
    const RaftNode witness = replica.planned_witness();
    const std::set<RaftNode> barred = replica.certificate().elections.barred;
    for (const RaftMember& member : replica.status().configuration) {
        const bool can = member.role == RaftRole::kVoter && member.id != replica.self() &&
                         member.id != witness && connected_(member.id) && may_lead_(member.id) &&
                         !barred.contains(member.id);
        if (can && (least == 0 || led[member.id] < led[least])) least = member.id;
    }
    return least;
}

void LeaderBalancer::even_out(std::int64_t now) {
    next_ = now + kEveryNanos;
    const RaftNode self = groups_.system().self();
    const auto replicas = groups_.all();
    if (std::ranges::none_of(replicas, [&](const auto& each) {
            return each->group() != kSystemGroup && each->leadership().leader == self;
        }))
        return;
    const Result<GroupDirectory> directory = GroupDirectory::read(store_);
    if (!directory.ok()) return;
    std::map<RaftNode, bool> is_eligible;
    std::vector<LedGroup> groups;
    for (const auto& replica : replicas) {
        const RaftStatus status = replica->status();
        if (replica->is_dormant() ? status.leader == 0 : count_voters(status.configuration) == 1)
            continue;
        if (status.leader == 0) return;  // an election may change everything
        const GroupSpec* spec = directory->find(replica->group());
        if (!spec || spec->is_vacant) continue;
        LedGroup& group = groups.emplace_back(LedGroup{replica->group(), status.leader, {}});
        const std::set<RaftNode> barred = replica->certificate().elections.barred;
        for (const RaftNode voter : voters_of(status.configuration)) {
            if (voter == status.leader || voter == spec->witness || voter == self) continue;
            const auto last = transfers_.find({replica->group(), voter});
            if (barred.contains(voter) || (last != transfers_.end() && !last->second.allows(now)))
                continue;
            if (!is_eligible.contains(voter))
                is_eligible[voter] = connected_(voter) && may_lead_(voter);
            if (is_eligible[voter]) group.successors.insert(voter);
        }
    }
    const bool has_oracle = groups_.system().replication() != ReplicationMode::kByzantine;
    const RaftNode oracle = has_oracle ? groups_.system().status().leader : 0;
    const auto transfer = next_leadership_transfer(self, oracle, groups);
    const std::shared_ptr<RaftReplica> given = transfer ? groups_.find(transfer->group) : nullptr;
    if (!given) return;
    const RaftNode least = transfer->to;
    // During a transfer, the group accepts no writes until the successor has caught up.
    constexpr std::chrono::milliseconds kMaxLag{50};
    const RaftIndex commit = given->status().commit;
    (void)pause_for(kMaxLag);
    // A connection stays open for seconds after its node is cut off.
    if (!connected_(least) || !given->is_in_contact(least)) return;
    if (given->replication() == ReplicationMode::kByzantine)
        transfers_[{given->group(), least}].spend(now, kReturnNanos, kQuietNanos);
    transfer_if_caught_up(*given, least, commit);
}

/// Transfers that fail are retried by the next call.
void LeaderBalancer::transfer_all_leaderships() {
    Counts led;
    for (const auto& replica : groups_.all()) ++led[replica->status().leader];
    for (const auto& replica : groups_.all()) {
        if (replica->status().leader != replica->self()) continue;
        const RaftNode next = heir(*replica, led);
        if (next == 0) continue;
        replica->transfer_leadership(next, [](RaftOutcome) {});
        ++led[next];
    }
}

}  // namespace aerolith
