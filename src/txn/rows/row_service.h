#pragma once

#include "cluster/rpc/peer_network.h"
#include "txn/rows/committed_rows.h"
#include "txn/rows/node_row_status.h"

namespace aerolith {

/// Serves other nodes' row reads from this node's store. Thread-safe.
class RowService final : public PeerHandler {
  public:
    RowService(MvccStore& store, const Placement& placement, Replica& replica,
               NodeRowStatusTable& board)
        : store_(store), placement_(placement), replica_(replica), board_(board) {}

    /// Records a NodeRowStatus message from another node.
    void received(RaftNode from, std::string_view message) override;
    /// Answers a RowReadRequest. Fails with 57P03 if the caller should try another node, and with 72000 if the snapshot is
    /// too old.
    Result<std::string> called(RaftNode from, std::string_view request,
                               CancelToken& cancel) override;
    void disconnected(RaftNode) override {}

  private:
    Status await(Timestamp seen, CancelToken& cancel);

    MvccStore& store_;
    const Placement& placement_;
    Replica& replica_;
    NodeRowStatusTable& board_;
};

}  // namespace aerolith
