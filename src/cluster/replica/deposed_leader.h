#pragma once

#include "cluster/raft/raft_message.h"
#include "runtime/clock.h"

namespace aerolith {

/// Records that a replica has stopped following the leader of a term; see RaftReplica::depose().
struct Deposition {
    RaftTerm term = 0;
    RaftNode leader = 0;  ///< 0 if unknown
    std::string reason;
    RaftNode reported_by = 0;  ///< 0 if this replica detected the fault itself
};

/// The leader that a replica has last deposed in byzantine mode. Times are monotonic nanoseconds. Not thread-safe.
class DeposedLeader {
  public:
    void depose(const Deposition& deposition, std::int64_t now, RaftMillis election_timeout) {
        term_ = deposition.term;
        banned_ = deposition.leader;
        banned_until_ = now + kBannedTimeouts * nanos(election_timeout);
        complain_at_ = 0;
    }
    /// Returns whether the leader of `term` is deposed.
    bool is_for(RaftTerm term) const { return term_ != 0 && term_ == term; }
    /// Returns whether the replica must ignore the message.
    bool blocks(const RaftMessage& message, Clock& clock) const {
        if (term_ == 0) [[likely]]
            return false;
        if (std::holds_alternative<RequestVote>(message.body))
            return message.from == banned_ && clock.monotonic_nanos() < banned_until_;
        return message.term == term_ && (std::holds_alternative<AppendEntries>(message.body) ||
                                         std::holds_alternative<InstallSnapshot>(message.body));
    }
    /// Returns whether to send the complaint now: true once per `interval`.
    bool poll_complaint(std::int64_t now, RaftMillis interval) {
        if (now < complain_at_) return false;
        complain_at_ = now + nanos(interval);
        return true;
    }

  private:
    /// Number of election timeouts for which a deposed leader gets no vote. The ban expires because the group may need
    /// that member's log.
    static constexpr std::int64_t kBannedTimeouts = 10;

    RaftTerm term_ = 0;
    RaftNode banned_ = 0;
    std::int64_t banned_until_ = 0;
    std::int64_t complain_at_ = 0;
};

}  // namespace aerolith
