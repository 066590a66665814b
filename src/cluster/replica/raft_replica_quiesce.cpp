// Quiescing and waking an idle Raft group; see quiescence.h.
#include "cluster/replica/raft_replica.h"

namespace aerolith {

/// Records activity and wakes the group.
void RaftReplica::stir() {
    const bool rested_as_leader = quiescence_.leader() == self();
    quiescence_.record_activity(runtime_.clock.monotonic_nanos());
    if (rested_as_leader) take(core_->wake());
}

void RaftReplica::lost(RaftNode node) {
    if (quiescence_.leader() != node) return;
    // Random delay, so that the groups led by that node do not all hold elections at once.
    enqueue([this] { timers_.stagger(runtime_.clock.monotonic_nanos(), runtime_.random); });
}

void RaftReplica::disconnected(RaftNode node) {
    if (is_quiesced() || status().leader != node) return;
    enqueue([this, node] {
        if (core_->status().leader == node) timers_.clear_leader_contact();
    });
}

/// Leader only. After the idle period, all followers have been sent the commit index.
bool RaftReplica::may_quiesce() const {
    if (!quiescence_.is_enabled() || !core_->leads() || !waiting_.empty()) return false;
    if (is_suspended() || lease_.released()) return false;
    if (!quiescence_.is_idle(runtime_.clock.monotonic_nanos()) || !core_->all_caught_up())
        return false;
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
        quiescence_.add_agreement(from, core_->status().configuration);
        return;
    }
    const bool proposes = frame.rest == RaftQuiesce::kProposed &&
                          message.term == hard_state_.term &&
                          std::holds_alternative<AppendEntries>(message.body);
    if (proposes && !leads) {
        quiescence_.set_proposal(from, message.term);
        return;
    }
    // A quiesced follower ignores senders other than its leader.
    const bool wakes = leads || quiescence_.is_woken_by(from);
    // A vote request from the leader means that it has stepped down, although its node keeps sending.
    if (std::holds_alternative<RequestVote>(message.body) &&
        (wakes || core_->status().leader == from))
        timers_.clear_leader_contact();
    if (wakes) stir();
}

void RaftReplica::notify_leader_awake() {
    const std::int64_t now = runtime_.clock.monotonic_nanos();
    if (!quiescence_.may_signal_awake(now) || now < timers_.core_deadline() || !leader_is_sending())
        return;
    quiescence_.delay_awake_signal(now + nanos(options_.raft.election_timeout));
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
    if (!quiescence_.has_proposal(with, status.term) || is_suspended() || recovery_.target() ||
        status.state != RaftState::kFollower || status.leader != with || status.commit != last ||
        machine_.applied().index < last || gate_.certified() < last || storage_.anything_to_write())
        return false;
    quiescence_.accept_proposal();
    return true;
}

}  // namespace aerolith
