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

  private:
    std::atomic<RaftIndex> index_{0};
    std::mutex mutex_;
    std::multimap<RaftIndex, Event*> waiters_;
};

}  // namespace aerolith
