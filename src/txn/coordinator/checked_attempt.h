#pragma once

#include "txn/coordinator/write_splitter.h"
#include "txn/gateway/group_locks.h"
#include "txn/protocol/checked_messages.h"

namespace aerolith {

/// The conditions of a commit that the members of commit groups check instead of the system group.
struct GroupReads {
    SpanSet keys;  ///< the reads of a serializable transaction, and the keys of `locked_rows`
    std::vector<LockCondition> locked_rows;  ///< see CheckShare::locked_rows
};

/// Removes the ranges and row keys of commit groups from the conditions, and returns them.
GroupReads take_group_reads(CommitConditions& conditions);

/// One attempt of a gateway to commit in byzantine mode; see docs/internals/byzantine-groups.md. Each step runs in all
/// groups at once. Wound-wait (Rosenkrantz et al. 1978) on the CommitId prevents deadlocks. Not thread-safe.
class CheckedAttempt {
  public:
    CheckedAttempt(CommitGroups& groups, GroupLocks& locks, LockOwner& owner,
                   const WriteSplitter& writes, const GroupReads& reads, CommitId id,
                   CommitRequest& request)
        : groups_(groups),
          host_(groups.host()),
          locks_(locks),
          owner_(owner),
          writes_(writes),
          reads_(reads),
          id_(id),
          request_(request),
          cancel_(*request.cancel) {}

    /// Has the groups log their shares, and their members check them. Returns false if the attempt is aborted and the
    /// transaction may make another. Fails with 40001 if a check fails, and with 57P03 if a group is unavailable.
    Result<bool> prepare(const std::map<GroupId, RequestGroupVote>& shares);
    /// Commits with a cut if possible, and otherwise commits the request and the decisions in the system group. Returns
    /// false like prepare(), and fails like ByzantineCommits::commit(). REQUIRES: prepare() has returned true.
    Result<bool> commit();
    /// Returns whether the attempt was aborted although its groups are available and own its keys.
    bool has_given_way() const { return has_given_way_; }

  private:
    /// A share that the members have yet to confirm.
    struct OpenShare {
        const RequestGroupVote& vote;
        CheckShare check;  ///< the next step
        std::vector<LockCondition> named_locks;
        bool was_accepted = false;
    };

    /// Delays the commit of a long transaction on a busy node briefly, so that it starts together with others.
    Status await_epoch();
    Result<bool> prepare_all(const std::map<GroupId, RequestGroupVote>& shares);
    Status add_share(GroupId group, const RequestGroupVote& share);
    /// Asks the leaders of the open shares once. Adds the groups that have logged theirs to `accepted`. Returns false
    /// if the attempt is aborted.
    Result<bool> request_votes(std::set<GroupId>& accepted);
    /// Runs the remaining checks of each group until one of them has to wait. Extends `deadline` on progress.
    Status check_with_members(std::set<GroupId> groups, Deadline& deadline);
    /// Records the result of a step of CheckShare. Returns whether the share has another step.
    Result<bool> complete_step(GroupId group, const CheckShare::Answer& answer);
    /// Returns false if an older commit or recovery has aborted a share.
    Result<bool> lock_decisions();
    /// Returns the keys of the handover marks that the commit depends on, and that this node has yet to write.
    Result<std::vector<std::string>> missing_handover_marks() const;
    Status add_decisions();
    /// Returns whether the request alone allows a cut.
    bool may_use_cut(const std::map<GroupId, RequestGroupVote>& shares) const;
    /// Returns whether the state of the system group allows a cut of the share, which the members have checked.
    Result<bool> may_join_cut();
    Result<bool> commit_in_cut();
    /// Returns the outcome of a share whose order is out. Has the system group abort it if it is undecided.
    Result<GroupDecision> await_decision(GroupId group, const CheckedShare& share);
    void finish(std::optional<Timestamp> commit);

    CommitGroups& groups_;
    const CommitGroupsHost& host_;
    GroupLocks& locks_;
    LockOwner& owner_;
    const WriteSplitter& writes_;
    const GroupReads& reads_;
    const CommitId id_;
    CommitRequest& request_;
    CancelToken& cancel_;
    const std::size_t lock_position_ = owner_.position();
    std::set<GroupId> asked_;
    std::map<GroupId, OpenShare> open_;
    std::map<GroupId, AssignedGroups> assigned_;
    std::map<GroupId, CheckShare::Answer> prepared_;
    std::map<GroupId, CommittedShare> decisions_;
    std::optional<CheckShare> cut_check_;  // set while a cut may commit the only share
    bool has_given_way_ = false;
};

}  // namespace aerolith
