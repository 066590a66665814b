#pragma once

#include <functional>
#include <map>

#include "cluster/replica/raft_frame.h"

namespace aerolith {

/// Keeps a leader's last AppendEntries to each follower without its entries, so that another thread can resend them
/// while the replica's thread is busy. Times are monotonic nanoseconds. Not thread-safe.
class HeartbeatRepeater {
  public:
    void set_leads(bool leads) {
        if (leads_ != leads) heartbeats_.clear();
        leads_ = leads;
    }
    /// Sets RaftFrame::released for the repeated frames.
    void set_lease_released(bool released) { released_ = released; }
    /// Records the last message of a batch that the replica sends to a member.
    void note_sent(const RaftMessage& message, std::int64_t now);
    /// Records that the replica has chosen not to send a heartbeat, and so is not busy.
    void note_withheld(std::int64_t now) { sent_at_ = now; }
    std::int64_t sent_at() const { return sent_at_; }
    /// Passes an encoded frame for each follower to `send`, if this replica leads.
    void repeat(std::int64_t now, const std::function<void(RaftNode, std::string)>& send) const;

  private:
    std::map<RaftNode, RaftMessage> heartbeats_;
    bool leads_ = false;
    bool released_ = false;
    std::int64_t sent_at_ = 0;
};

}  // namespace aerolith
