#pragma once

#include <atomic>
#include <map>

#include "cluster/raft/raft_types.h"
#include "cluster/signing/replication_mode.h"

namespace aerolith {

/// Leader lease, as in section 6.4.1 of Ongaro's thesis. Once a quorum has acknowledged a frame, none of its members
/// votes for another candidate until an election timeout after the frame was sent. The lease lasts 90% of that timeout:
/// it tolerates any clock offset, but only a small clock drift. Not thread-safe.
class RaftLease {
  public:
    RaftLease(RaftNode self, RaftMillis election_timeout)
        : self_(self), span_(static_cast<std::int64_t>(election_timeout) * 900'000) {}

    // --- As a follower
    /// Records that a frame from the leader of `term` was processed. `released` is true if that leader has given up its
    /// lease.
    void heard(RaftNode leader, RaftTerm term, std::int64_t sent_at, bool released);
    /// Returns the send time of the leader's last frame, to be echoed to `member` as a lease acknowledgement. Returns 0
    /// if `member` is not the known leader of `term`.
    std::int64_t echo_to(RaftNode member, RaftTerm term) const;
    /// Returns whether the most recent leader, which is this replica if it `leads`, has given up its lease.
    bool is_transferring(bool leads) const { return leads ? released_ : heard_.released; }

    // --- As a leader
    /// Records that `member` has acknowledged the frame sent at `sent_at`.
    void echoed(RaftNode member, RaftTerm term, std::int64_t sent_at);
    /// Gives up the lease until resume(), so that leadership can be transferred.
    void release() { released_ = true; }
    void resume(std::int64_t now) {
        released_ = false;
        valid_from_ = now;
    }
    bool released() const { return released_; }
    /// Returns the send time, in monotonic nanoseconds, of the latest frame that a quorum has acknowledged in `term`,
    /// or 0 if there is none.
    std::int64_t followed_at(const RaftConfiguration& members, RaftTerm term, std::int64_t now,
                             ReplicationMode mode = ReplicationMode::kCrash) const;
    /// Returns when the lease expires, in monotonic nanoseconds, or 0 if there is no lease.
    std::int64_t until(const RaftConfiguration& members, RaftTerm term, std::int64_t now,
                       ReplicationMode mode = ReplicationMode::kCrash) const;

  private:
    struct Contact {
        RaftTerm term = 0;
        std::int64_t sent_at = 0;
        bool released = false;
    };

    RaftNode self_;
    std::int64_t span_;
    bool released_ = false;
    std::int64_t valid_from_ = 0;  // echoes of earlier frames do not count
    RaftNode last_sender_ = 0;
    Contact heard_;
    std::map<RaftNode, Contact> echoes_;
};

/// The result of RaftLease::until(), which the replica's thread writes and any thread may read without a lock.
class PublishedLease {
  public:
    /// Publishes a lease that expires at `until`, in monotonic nanoseconds; 0 means no lease.
    void publish(RaftTerm term, std::int64_t until) {
        if (until == 0) revoke();
        until_.store(until);
        if (until != 0) term_.store(term);
    }
    void revoke() { term_.store(0); }
    /// Returns whether the lease belongs to `term`. Check until() afterwards.
    bool is_for(RaftTerm term) const { return term != 0 && term_.load() == term; }
    std::int64_t until() const { return until_.load(); }

  private:
    std::atomic<RaftTerm> term_{0};
    std::atomic<std::int64_t> until_{0};
};

}  // namespace aerolith
