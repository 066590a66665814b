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
    const bool rested_as_leader = quiesced_leader_.load() == self();
    record_activity();
    if (rested_as_leader) take(core_->wake());
}

void RaftReplica::record_activity() {
    last_activity_at_ = runtime_.clock.monotonic_nanos();
    quiesce_agreed_.clear();
    quiesce_proposed_ = {};
    quiesced_leader_.store(0);
}

void RaftReplica::lost(RaftNode node) {
    if (quiesced_leader_.load() != node) return;
    enqueue([this, node] {
        // Random delay, so that the groups led by that node do not all hold elections at once.
        tick_from_ = runtime_.clock.monotonic_nanos() +
                     static_cast<std::int64_t>(
                         runtime_.random.next() %
                         static_cast<std::uint64_t>(nanos(options_.raft.election_timeout)));
    });
}

void RaftReplica::disconnected(RaftNode node) {
    if (is_quiesced() || status().leader != node) return;
    enqueue([this, node] {
        if (core_->status().leader == node) leader_spoke_at_ = INT64_MIN / 2;
    });
}

/// Leader only. After the idle period, all followers have been sent the commit index.
bool RaftReplica::may_quiesce() const {
    if (options_.quiesce_after == 0 || !core_->leads() || !waiting_.empty()) return false;
    if (suspended_.load() || lease_.released()) return false;
    const std::int64_t idle = runtime_.clock.monotonic_nanos() - last_activity_at_;
    if (idle < nanos(options_.quiesce_after) || !core_->all_caught_up()) return false;
    const RaftIndex last = core_->status().last_index;
    return machine_.applied().index >= last && gate_.certified() >= last;
}

/// Called before the frame's messages reach the core.
void RaftReplica::handle_quiesce_signal(RaftNode from, const RaftFrame& frame) {
    if (frame.rest == RaftQuiesce::kAwake && core_->leads() && is_quiesced()) stir();
    if (frame.messages.empty()) return;
    const RaftMessage& message = frame.messages.back();
    const bool leads = core_->leads();
    const auto* result = std::get_if<AppendEntriesResult>(&message.body);
    if (leads && result && result->rejected == 0 && message.term == hard_state_.term) {
        if (frame.rest != RaftQuiesce::kAgreed || !may_quiesce() ||
            result->last_index != core_->status().last_index)
            return;
        quiesce_agreed_.insert(from);
        for (const RaftMember& member : core_->status().configuration) {
            if (member.id != self() && member.role != RaftRole::kSpare &&
                !quiesce_agreed_.contains(member.id))
                return;
        }
        quiesced_leader_.store(self());
        return;
    }
    const bool proposes = frame.rest == RaftQuiesce::kProposed &&
                          message.term == hard_state_.term &&
                          std::holds_alternative<AppendEntries>(message.body);
    if (proposes && !leads) {
        quiesce_proposed_ = {from, message.term};
        return;
    }
    // A vote request from the leader means that it has stepped down. A quiesced follower ignores other senders.
    if (leads || from == quiesced_leader_.load() || from == quiesce_proposed_.first) {
        if (std::holds_alternative<RequestVote>(message.body)) leader_spoke_at_ = INT64_MIN / 2;
        stir();
    }
}

void RaftReplica::notify_leader_awake() {
    const std::int64_t now = runtime_.clock.monotonic_nanos();
    if (options_.quiesce_after == 0 || is_quiesced() ||
        now < std::max(awake_from_, nanos(timer_)) || !leader_is_sending())
        return;
    awake_from_ = now + nanos(options_.raft.election_timeout);
    RaftFrame frame;
    frame.sent_at = now;
    frame.certified = gate_.signs() ? gate_.certified() : 0;
    frame.rest = RaftQuiesce::kAwake;
    send_(core_->status().leader, encode_frame(frame));
}

RaftQuiesce RaftReplica::quiesce_signal_for(RaftNode to) {
    if (core_->leads()) return may_quiesce() ? RaftQuiesce::kProposed : RaftQuiesce::kNone;
    return agrees_to_quiesce(to) ? RaftQuiesce::kAgreed : RaftQuiesce::kNone;
}

bool RaftReplica::agrees_to_quiesce(RaftNode with) {
    const RaftStatus status = core_->status();
    const RaftIndex last = status.last_index;
    if (options_.quiesce_after == 0 || suspended_.load() || installing_ ||
        quiesce_proposed_ != std::pair(with, status.term) || status.state != RaftState::kFollower ||
        status.leader != with || status.commit != last || machine_.applied().index < last ||
        gate_.certified() < last || storage_.anything_to_write())
        return false;
    quiesced_leader_.store(with);
    return true;
}

}  // namespace aerolith
