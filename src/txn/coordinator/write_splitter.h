#pragma once

#include "txn/gateway/commit_groups.h"

namespace aerolith {

/// Divides a transaction's writes among the commit groups, at its gateway. Whenever the writes for a group fill a part,
/// they are staged in that group's log (StageWrites), so at most one part for each group is in memory.
class WriteSplitter {
  public:
    WriteSplitter(CommitGroups& groups, GlobalTransactionId id, CancelToken& cancel)
        : groups_(groups), id_(id), cancel_(cancel) {}

    /// Takes the writes to commit groups out of `request`, and leaves those to the system group. The writes to the
    /// journal go to a group that takes part anyway, if possible; `locked` are the groups with row locks. Fails with
    /// 57P03 if a group is unavailable, and with 54000 for a single write that does not fit into a message.
    Status extract(CommitRequest& request, std::vector<GroupId> locked);
    /// Adds a record to the journal of a commit group. REQUIRES: extract() has left no write in the request.
    void add_record(JournalKind kind, std::string_view value);
    bool has_records() const { return !records_.empty(); }
    /// Returns whether a group without a journal, such as that of a single replica, takes part.
    Result<bool> involves_other_policy() const;
    /// Routes encoded writes that a group has rejected. Fails like extract().
    Status add_again(std::string_view writes);
    /// Removes and returns the writes that are not staged. Fails with 40001 if the group with the transaction's chunks
    /// has lost all its keys, or if a clone and its source are in different groups.
    Result<std::map<GroupId, std::string>> take_unstaged();
    /// Returns the groups that have writes with WriteEffect::kShare in the last result of take_unstaged().
    const std::set<GroupId>& cloning_groups() const { return cloning_groups_; }
    /// Returns CommitShare::parts for each group that has any.
    const std::map<GroupId, std::vector<std::uint32_t>>& parts() const { return parts_; }
    /// Returns LoggedWrites::hash() of a staged part. REQUIRES: byzantine mode.
    const std::string& digest_of_part(std::uint32_t number) const {
        DEBUG_ASSERT(groups_.host().byzantine);
        return digests_.at(number);
    }
    /// Returns the groups to which the keys of the group's staged parts belong. REQUIRES: byzantine mode.
    AssignedGroups assigned_groups(GroupId group) const {
        DEBUG_ASSERT(groups_.host().byzantine);
        return assigned_.contains(group) ? assigned_.at(group) : AssignedGroups();
    }

  private:
    Status add(GroupId group, const EncodedWrite& write);
    Status route(std::string_view writes);
    Status add_to_journal(EncodedWrite write);
    /// Returns the commit group for the journal: one that takes part, or else any that has keys.
    Result<GroupId> choose_journal() const;
    Status stage_full_parts();
    /// Returns false if the group does not own all of the keys.
    Result<bool> stage(GroupId group, std::string_view writes);

    CommitGroups& groups_;
    const GlobalTransactionId id_;
    CancelToken& cancel_;
    const std::size_t part_bytes_ =
        std::min<std::size_t>(512u << 10, groups_.host().commits.large_commit_bytes() / 2);
    std::map<GroupId, std::string> unstaged_;
    std::string shares_;  // the writes with WriteEffect::kShare, which are never staged
    std::set<GroupId> cloning_groups_;
    std::map<GroupId, std::vector<std::uint32_t>> parts_;
    std::map<std::uint32_t, std::string> digests_;
    std::map<GroupId, AssignedGroups> assigned_;
    std::uint32_t last_number_ = 0;
    std::vector<GroupId> participants_;  // as far as they were known before the first chunk
    GroupId chunks_group_ = 0;           // 0 if the transaction has no chunks
    // They get their keys when they are applied, so they cannot be staged.
    std::vector<std::pair<JournalKind, std::string>> records_;
    std::uint32_t attempts_ = 0;
};

}  // namespace aerolith
