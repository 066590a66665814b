#pragma once

#include "runtime/scheduler.h"
#include "txn/rows/committed_rows.h"
#include "txn/rows/node_row_status.h"

namespace aerolith {

class ReplicaGroups;
struct NodeProgress;

/// Connects a cluster node's readers to the commit groups, and exchanges NodeRowStatus messages with the other nodes.
/// Register board() with the network as PeerService::kRows, pass sources() and needed_elsewhere() to the transaction
/// manager, and then call start().
class NodeRows {
  public:
    NodeRows(RaftNode self, Clock& clock) : board_(self, clock) {}

    RowSources* sources() { return &sources_; }
    NodeRowStatusTable& board() { return board_; }

    /// Starts to broadcast this node's status.
    void start(Scheduler& scheduler, PeerNetwork& network, ReplicaGroups& groups,
               std::function<Timestamp()> oldest_snapshot);
    /// Stops the broadcasts. Call it before the arguments of start() are destroyed.
    void stop() { broadcast_.reset(); }

    /// Returns the oldest timestamp at which other nodes may still read from this node. Versions visible at or after it
    /// must be kept.
    Timestamp needed_elsewhere() const;
    /// Returns the state of a node's replicas, as the node has last reported it.
    NodeProgress progress_of(RaftNode node) const;

  private:
    NodeRowStatusTable board_;
    RowSources sources_;
    std::unique_ptr<Service> broadcast_;
};

}  // namespace aerolith
