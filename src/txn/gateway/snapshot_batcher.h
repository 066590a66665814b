#pragma once

#include <list>

#include "txn/gateway/leader_client.h"

namespace aerolith {

/// Gets snapshots from the leader, with one request for all sessions of this node that are waiting. A session never
/// shares a request that was sent before it asked, because that snapshot could miss an acknowledged commit. Thread-safe.
class SnapshotBatcher {
  public:
    explicit SnapshotBatcher(LeaderClient& client) : client_(client) {}

    struct Answer {
        Timestamp timestamp;
        TableLeaseId table_lease;  ///< this node's lease according to the leader
        Timestamp system;          ///< see OracleTime
    };
    /// Returns a snapshot that includes every commit acknowledged before the call, and that this node has applied.
    /// Fails like LeaderClient::ask().
    Result<Answer> take(CancelToken& cancel);

  private:
    /// The sessions that share one request. The first of them sends it.
    struct Batch {
        Event may_send;
        std::list<Event> waiters;
        /// Stays empty if the sender was cancelled; the other sessions then start again.
        std::optional<Result<Answer>> result;
    };

    Result<Answer> join_or_send(CancelToken& cancel);
    /// REQUIRES: `lock` holds mutex_, and no batch is open.
    Result<Answer> send(std::unique_lock<std::mutex> lock, CancelToken& cancel);
    Result<Answer> ask(CancelToken& cancel);

    LeaderClient& client_;
    std::mutex mutex_;
    std::shared_ptr<Batch> open_;  // the batch whose request has not been sent, if any
    std::size_t in_flight_ = 0;    // batches without an answer, including open_
};

}  // namespace aerolith
