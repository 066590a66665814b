#pragma once

#include "txn/coordinator/write_splitter.h"
#include "txn/gateway/group_locks.h"
#include "txn/protocol/checked_messages.h"

namespace aerolith {

/// One attempt of a gateway to commit in byzantine mode; see docs/internals/byzantine-groups.md. Not thread-safe.
class CheckedAttempt {
  public:
    CheckedAttempt(CommitGroups& groups, GroupLocks& locks, LockOwner& owner,
                   const WriteSplitter& writes, CommitId id, CommitRequest& request)
        : groups_(groups),
          host_(groups.host()),
          locks_(locks),
          owner_(owner),
          writes_(writes),
          id_(id),
          request_(request),
          cancel_(*request.cancel) {}

    /// Has the groups log their shares, and their members check them. Returns false if the attempt is aborted and the
    /// transaction may make another. Fails with 40001 if a check fails, and with 57P03 if a group is unavailable.
    Result<bool> prepare(const std::map<GroupId, RequestGroupVote>& shares);
    /// Commits the request and the decisions in the system group. Fails like ByzantineCommits::commit().
    /// REQUIRES: prepare() has returned true.
    Status commit();
    /// Returns GroupVote::awaits_large_commit of the vote that has aborted the attempt.
    bool awaits_large_commit() const { return awaits_large_commit_; }

  private:
    Result<bool> prepare_all(const std::map<GroupId, RequestGroupVote>& shares);
    Result<bool> prepare_in(GroupId group, RequestGroupVote share);
    /// Runs the remaining steps of `check`, and extends `deadline` on progress. Returns false if they must be continued.
    Result<bool> check_with_members(GroupId group, CheckShare& check, std::size_t parts,
                                    const AssignedGroups& assigned, Deadline& deadline);
    /// Returns false if recovery has aborted a share.
    Result<bool> lock_decisions();
    Status add_decisions();
    void finish(std::optional<Timestamp> commit);

    CommitGroups& groups_;
    const CommitGroupsHost& host_;
    GroupLocks& locks_;
    LockOwner& owner_;
    const WriteSplitter& writes_;
    const CommitId id_;
    CommitRequest& request_;
    CancelToken& cancel_;
    const std::size_t lock_position_ = owner_.position();
    std::set<GroupId> asked_;
    std::map<GroupId, CheckShare::Answer> prepared_;
    Timestamp undecided_at_;
    bool awaits_large_commit_ = false;
};

/// Removes the ranges of commit groups from the read conditions, and returns them.
SpanSet take_group_reads(CommitConditions& conditions);

}  // namespace aerolith
