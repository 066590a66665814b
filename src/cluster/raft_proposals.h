#pragma once

#include <map>

#include "cluster/raft/raft_types.h"
#include "cluster/replica.h"

namespace aerolith {

/// Proposals that have a place in a leader's log, until it is known whether they keep it. Not
/// thread-safe.
class RaftProposals {
  public:
    void add(RaftIndex index, RaftTerm term, Replica::OnApplied done);
    /// The entry at the index has been applied: settles the proposal there and those that its term
    /// rules out. `is_rejected`: the entry is a checked commit that had no effect.
    void applied(RaftIndex index, RaftTerm term, bool is_rejected = false);
    /// Nobody will know any more of those up to the index.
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

/// A proposal that cannot happen any more.
Error lost_proposal();
/// Returns the error, 40001, of a checked commit that the replicas have rejected.
Error rejected_commit();

}  // namespace aerolith
