#pragma once

#include "cluster/commands/checked_commit.h"
#include "cluster/replica/raft_replica.h"
#include "txn/gateway/member_quorum.h"

namespace aerolith {

class GroupLeader;
class LockOwner;

// Writes, applies and deletes the rows of cluster/state/group_decisions.h.

/// Locks rows of the system group with one request, so that honest nodes never race for a decision.
Status lock_decision_rows(CommitGroups& groups, LockOwner& owner,
                          const std::vector<std::string>& keys, CancelToken& cancel);

/// Has the system group abort the `Prepare` at `index`, unless it is decided. A cut can still precede the abort.
Status abort_if_undecided(CommitGroups& groups, GroupId group, RaftIndex index,
                          CancelToken& cancel);
/// Makes the leader log the outcomes of those of the prepared commits that the system group has decided.
Status log_decided_commits(CommitGroups& groups, GroupLeader& leader,
                           std::span<const CommitId> ids);
/// Makes the leader log the outcome of a prepared commit if the system group has decided it. With `aborts`, first has
/// the system group abort it, unless it is decided.
Status settle_checked_commit(CommitGroups& groups, GroupLeader& leader, const CommitId& id,
                             bool aborts, CancelToken& cancel);

/// Ends the delay of reads by a false decision or handover mark that is ahead of a group's log. Not thread-safe.
class ClaimFencer {
  public:
    /// As the group's leader, logs a fence above such rows. As a member, complains about a leader that does not.
    Status step(CommitGroups& groups, GroupId group);

  private:
    Timestamp noticed_at_;            // the newest commit when the current delay began, or 0
    std::int64_t next_proposal_ = 0;  // in monotonic nanoseconds
    LeaderWatch::Request request_;
};

/// Deletes old decisions and cuts that the group's members no longer need.
Status delete_old_decisions(CommitGroups& groups, GroupId group, CancelToken& cancel);
/// Serves ConfirmResolved. Fails with 57P03 if this node cannot confirm it.
Result<bool> confirm_resolved(CommitGroups& groups, GroupId group, const ConfirmResolved& request,
                              CancelToken& cancel);
/// Fails with 57P03 while a group may have a commit of crash mode in doubt, which needs the votes of the others.
Status confirm_all_groups_checked(CommitGroups& groups, CancelToken& cancel);

}  // namespace aerolith
