#pragma once

#include <atomic>

#include "cluster/state/checked_epoch.h"
#include "txn/gateway/leader_client.h"

namespace aerolith {

/// Returns the record that the system group's leader must log before it serves requests, or nullopt if the log already
/// follows the leader's mode. `byzantine` is the leader's replica in byzantine mode, and otherwise nullptr.
Result<std::optional<CheckedEpoch>> due_system_epoch(MvccStore& store,
                                                     const RaftReplica* byzantine);

/// Keeps a gateway in byzantine mode from relying on the system group's log before the replicas check its entries.
/// Thread-safe.
class EntryChecks {
  public:
    EntryChecks(LeaderClient& client, ReadQuorum& quorum, RaftReplica& replica, MvccStore& store)
        : client_(client), quorum_(quorum), replica_(replica), store_(store) {}

    /// Waits until this node has applied the start of the checks. Deposes a leader that serves a request without having
    /// logged it, and then fails with 40001. Fails with 57P03 without a leader or a quorum.
    Status await(CancelToken& cancel);

  private:
    Result<bool> have_begun();

    LeaderClient& client_;
    ReadQuorum& quorum_;
    RaftReplica& replica_;
    MvccStore& store_;
    std::atomic<bool> have_begun_{false};
};

}  // namespace aerolith
