#pragma once

#include <atomic>
#include <set>

#include "cluster/replica/raft_frame.h"

namespace aerolith {

/// One replica's side of the handshake that quiesces an idle Raft group.
///
/// An idle leader whose followers are fully caught up proposes quiescing with its heartbeats. A follower that has
/// applied everything agrees and stops its election timer. Once all have agreed, the leader stops sending heartbeats.
/// Any message outside this handshake wakes its receiver. If the leader's node times out or restarts, all groups
/// quiesced under it wake. A follower that wakes alone notifies the leader, which wakes the other followers or quiesces
/// the group again.
///
/// Times are monotonic nanoseconds. Only leader() is thread-safe.
class Quiescence {
  public:
    /// An `idle_time` of 0 disables quiescing.
    Quiescence(RaftNode self, RaftMillis idle_time) : self_(self), idle_nanos_(nanos(idle_time)) {}

    bool is_enabled() const { return idle_nanos_ != 0; }
    /// Returns the leader while the group is quiesced, and otherwise 0.
    RaftNode leader() const { return leader_.load(); }
    /// Wakes this replica, abandons the handshake and restarts the idle period.
    void record_activity(std::int64_t now);

    // --- As a leader
    bool is_idle(std::int64_t now) const { return now - last_activity_at_ >= idle_nanos_; }
    /// Records a follower's agreement, and quiesces once all `members` that receive the log have agreed.
    void add_agreement(RaftNode follower, const RaftConfiguration& members);

    // --- As a follower
    void set_proposal(RaftNode leader, RaftTerm term) { proposal_ = {leader, term}; }
    bool has_proposal(RaftNode leader, RaftTerm term) const {
        return is_enabled() && proposal_ == std::pair(leader, term);
    }
    /// Quiesces under the leader that proposed it.
    void accept_proposal() { leader_.store(proposal_.first); }
    /// Returns whether a message from `node` outside of the handshake wakes this follower.
    bool is_woken_by(RaftNode node) const { return node == leader() || node == proposal_.first; }
    /// Returns whether this follower is awake and may send RaftQuiesce::kAwake.
    bool may_signal_awake(std::int64_t now) const {
        return is_enabled() && leader() == 0 && now >= signal_from_;
    }
    void delay_awake_signal(std::int64_t until) { signal_from_ = until; }

  private:
    const RaftNode self_;
    const std::int64_t idle_nanos_;
    std::atomic<RaftNode> leader_{0};
    std::int64_t last_activity_at_ = 0;
    std::int64_t signal_from_ = 0;
    std::set<RaftNode> agreed_;
    std::pair<RaftNode, RaftTerm> proposal_;
};

}  // namespace aerolith
