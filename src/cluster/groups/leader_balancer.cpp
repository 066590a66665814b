#include "cluster/groups/leader_balancer.h"

#include "cluster/raft/raft_configuration.h"
#include "cluster/shards/shard_map.h"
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
    for (const RaftMember& member : replica.status().configuration) {
        const bool can = member.role == RaftRole::kVoter && member.id != replica.self() &&
                         member.id != witness && connected_(member.id) && may_lead_(member.id);
        if (can && (least == 0 || led[member.id] < led[least])) least = member.id;
    }
    return least;
}

void LeaderBalancer::even_out(std::int64_t now) {
    next_ = now + kEveryNanos;
    Counts led;
    std::shared_ptr<RaftReplica> given;
    const RaftNode self = groups_.system().self();
    for (const auto& replica : groups_.all()) {
        const RaftStatus status = replica->status();
        if (replica->is_dormant() ? status.leader == 0 : count_voters(status.configuration) == 1)
            continue;
        if (status.leader == 0) return;  // an election may change everything
        ++led[status.leader];
        if (!given && status.leader == self && replica->group() != kSystemGroup) given = replica;
    }
    if (!given) return;
    const RaftNode least = heir(*given, led);
    if (least == 0 || led[self] <= led[least] + 1) return;
    // During a transfer, the group accepts no writes until the successor has caught up.
    constexpr std::chrono::milliseconds kMaxLag{50};
    const RaftIndex commit = given->status().commit;
    Event never;
    (void)wait(never, Deadline::after(kMaxLag), nullptr);
    // A connection stays open for seconds after its node is cut off.
    if (connected_(least) && given->is_in_contact(least))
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
