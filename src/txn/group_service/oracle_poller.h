#pragma once

#include "cluster/raft/raft_types.h"
#include "runtime/wait.h"
#include "txn/protocol/oracle_time.h"

namespace aerolith {

struct CommitGroupsHost;

/// Follows the timestamps of the oracle, and sends no request while the cluster is idle. The oracle logs a reservation
/// before it issues a timestamp after a pause, so the system group's log wakes every node. See
/// docs/internals/idle-traffic.md. Not thread-safe.
class OraclePoller {
  public:
    explicit OraclePoller(const CommitGroupsHost& host) : host_(host) {}

    /// Returns the newest timestamp that the oracle is known to have issued, which is visible on this node. If
    /// `is_busy`, it is a new one, and the catalog lease is renewed. Fails like CommitGroupsHost::now().
    /// REQUIRES: not byzantine mode.
    Result<OracleTime> poll(bool is_busy, CancelToken& cancel);

  private:
    /// Returns the newest timestamp without having one issued, and sets final_at_.
    Result<OracleTime> read_newest(RaftIndex applied, CancelToken& cancel);

    const CommitGroupsHost& host_;
    OracleTime newest_;
    RaftIndex final_at_ = 0;  // newest_ is current while this is the applied index
    Deadline advance_at_{0};
};

}  // namespace aerolith
