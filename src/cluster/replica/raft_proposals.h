#pragma once

#include <map>

#include "cluster/raft/raft_types.h"
#include "cluster/replica/replica.h"

namespace aerolith {

/// Tracks proposals that a leader has appended to its log until they are applied or overwritten. Not thread-safe.
class RaftProposals {
  public:
    void add(RaftIndex index, RaftTerm term, Replica::OnApplied done);
    /// Reports that the entry at `index` was applied. Completes the matching proposal, and fails those that can no
    /// longer commit after an entry of `term`. `is_rejected` marks an entry that failed its checks or conditions.
    void applied(RaftIndex index, RaftTerm term, bool is_rejected = false);
    /// Fails all proposals up to index `last` with `error`, because their outcome can no longer be learned.
    void give_up(RaftIndex last, const Error& error);

  private:
    struct Pending {
        RaftTerm term;
        Replica::OnApplied done;
    };
    /// A node that leads again can reuse an index. Its earlier proposal there stays undecided,
    /// because another node that has the entry can still commit it.
    std::multimap<RaftIndex, Pending> pending_;
};

/// Returns the error, 57P03, of a proposal that can no longer commit because the leader has changed.
Error lost_proposal();
/// Returns the error, 40001, for a byzantine-mode commit (CheckedCommit) whose conditions did not hold on the replicas.
Error rejected_commit();

}  // namespace aerolith
