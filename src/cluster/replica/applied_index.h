#pragma once

#include <map>
#include <mutex>

#include "cluster/raft/raft_types.h"
#include "runtime/wait.h"

namespace aerolith {

/// The log index up to which a replica has applied its entries, and the callers that wait for a later one. Thread-safe.
class AppliedIndex {
  public:
    RaftIndex load() const { return index_.load(); }
    /// Wakes no waiter, so that the replica can first apply all entries that are ready.
    void store(RaftIndex index) { index_.store(index); }
    /// Ends the waits whose index has been stored.
    void wake_waiters();
    /// Waits until `index` is applied. Returns false if the deadline or a cancellation comes first.
    bool await(RaftIndex index, Deadline deadline, CancelToken& cancel);

    /// Requests a call of `reached` on the replica's thread when exactly `index` is applied. There is no call if the
    /// replica is past that index, or skips it with a snapshot. Replaces the earlier stop of `owner`.
    void stop_at(RaftNode owner, RaftIndex index, std::function<void()> reached);
    /// Returns the index after which the replica must call pass_stops() before it continues; UINT64_MAX if there is none.
    RaftIndex next_stop() const { return next_stop_.load(); }
    /// Runs and removes the stops that are due. Returns whether there were any.
    /// REQUIRES: the caller is the replica's thread, and is not applying an entry.
    bool pass_stops();

  private:
    struct Stop {
        RaftIndex index;
        std::function<void()> reached;
    };
    /// REQUIRES: mutex_ is held.
    void update_next_stop();

    std::atomic<RaftIndex> index_{0}, next_stop_{UINT64_MAX};
    std::mutex mutex_;
    std::multimap<RaftIndex, Event*> waiters_;
    std::map<RaftNode, Stop> stops_;
};

}  // namespace aerolith
