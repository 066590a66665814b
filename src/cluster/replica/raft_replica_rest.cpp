// Quiescing and waking an idle Raft group.
//
// An idle leader whose followers are fully caught up proposes quiescing with its heartbeats. A follower that has
// applied everything agrees and stops its election timer. Once all have agreed, the leader stops sending heartbeats.
// Any message outside this handshake wakes its receiver. If the leader's node times out or restarts, all groups
// quiesced under it wake. A follower that wakes alone notifies the leader, which wakes the other followers or quiesces
// the group again.
#include "cluster/replica/raft_replica.h"

namespace aerolith {

/// Records activity and wakes the group.
void RaftReplica::stir() {
    const bool rested_as_leader = resting_on_.load() == self();
    note_stir();
    if (rested_as_leader) take(core_->wake());
}

void RaftReplica::note_stir() {
    stirred_at_ = runtime_.clock.monotonic_nanos();
    rest_agreed_.clear();
    rest_proposed_ = {};
    resting_on_.store(0);
}

void RaftReplica::lost(RaftNode node) {
    if (resting_on_.load() != node) return;
    enqueue([this, node] {
        // Random delay, so that the groups led by that node do not all hold elections at once.
        tick_from_ = runtime_.clock.monotonic_nanos() +
                     static_cast<std::int64_t>(
                         runtime_.random.next() %
                         static_cast<std::uint64_t>(nanos(options_.raft.election_timeout)));
    });
}

void RaftReplica::disconnected(RaftNode node) {
    if (is_resting() || status().leader != node) return;
    enqueue([this, node] {
        if (core_->status().leader == node) leader_spoke_at_ = INT64_MIN / 2;
    });
}

/// Leader only. After the idle period, all followers have been sent the commit index.
bool RaftReplica::may_rest() const {
    if (options_.rest_after == 0 || !core_->leads() || !waiting_.empty()) return false;
    if (suspended_.load() || lease_.released()) return false;
    const std::int64_t idle = runtime_.clock.monotonic_nanos() - stirred_at_;
    if (idle < nanos(options_.rest_after) || !core_->all_have_all()) return false;
    const RaftIndex last = core_->status().last_index;
    return machine_.applied().index >= last && gate_.certified() >= last;
}

/// Called before the frame's messages reach the core.
void RaftReplica::hear_of_rest(RaftNode from, const RaftFrame& frame) {
    if (frame.rest == RaftRest::kAwake && core_->leads() && is_resting()) stir();
    if (frame.messages.empty()) return;
    const RaftMessage& message = frame.messages.back();
    const bool leads = core_->leads();
    const auto* result = std::get_if<AppendEntriesResult>(&message.body);
    if (leads && result && result->rejected == 0 && message.term == hard_state_.term) {
        if (frame.rest != RaftRest::kAgreed || !may_rest() ||
            result->last_index != core_->status().last_index)
            return;
        rest_agreed_.insert(from);
        for (const RaftMember& member : core_->status().configuration) {
            if (member.id != self() && member.role != RaftRole::kSpare &&
                !rest_agreed_.contains(member.id))
                return;
        }
        resting_on_.store(self());
        return;
    }
    const bool proposes = frame.rest == RaftRest::kProposed && message.term == hard_state_.term &&
                          std::holds_alternative<AppendEntries>(message.body);
    if (proposes && !leads) {
        rest_proposed_ = {from, message.term};
        return;
    }
    // A vote request from the leader means that it has stepped down. A quiesced follower ignores other senders.
    if (leads || from == resting_on_.load() || from == rest_proposed_.first) {
        if (std::holds_alternative<RequestVote>(message.body)) leader_spoke_at_ = INT64_MIN / 2;
        stir();
    }
}

void RaftReplica::say_awake() {
    const std::int64_t now = runtime_.clock.monotonic_nanos();
    if (options_.rest_after == 0 || is_resting() || now < std::max(awake_from_, nanos(timer_)) ||
        !leader_is_sending())
        return;
    awake_from_ = now + nanos(options_.raft.election_timeout);
    RaftFrame frame;
    frame.sent_at = now;
    frame.certified = gate_.signs() ? gate_.certified() : 0;
    frame.rest = RaftRest::kAwake;
    send_(core_->status().leader, encode_frame(frame));
}

RaftRest RaftReplica::rest_for(RaftNode to) {
    if (core_->leads()) return may_rest() ? RaftRest::kProposed : RaftRest::kNone;
    return agrees_to_rest(to) ? RaftRest::kAgreed : RaftRest::kNone;
}

bool RaftReplica::agrees_to_rest(RaftNode with) {
    const RaftStatus status = core_->status();
    const RaftIndex last = status.last_index;
    if (options_.rest_after == 0 || suspended_.load() || installing_ ||
        rest_proposed_ != std::pair(with, status.term) || status.state != RaftState::kFollower ||
        status.leader != with || status.commit != last || machine_.applied().index < last ||
        gate_.certified() < last || storage_.anything_to_write())
        return false;
    resting_on_.store(with);
    return true;
}

}  // namespace aerolith
