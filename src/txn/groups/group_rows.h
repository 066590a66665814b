#pragma once

#include "txn/groups/group_client.h"
#include "txn/rows/read_remote_keys.h"

namespace aerolith {

/// Returns the highest commit timestamp that can affect the result of `read`.
Timestamp newest_version_read(const RowReadRequest& read);

/// Executes the read on the local store. A scan returns only the rows of `group`, or all if that is 0, and sets
/// RowReadResponse::row to the last key that it has visited. Fails with 72000 if the snapshot is too old.
Result<RowReadResponse> read_group_rows(MvccStore& store, GroupLayout layout, GroupId group,
                                        const RowReadRequest& read);

/// Reads the rows of commit groups: from the local store at or below a resolved timestamp that this node has applied,
/// and otherwise from the leaders. Thread-safe.
class GroupRows {
  public:
    GroupRows(GroupLayout layout, FindReplica find, MvccStore& store, GroupClient& client,
              LeaderClient& system)
        : layout_(layout),
          find_(std::move(find)),
          store_(store),
          client_(client),
          system_(system) {}

    /// Answers a request for one key, or of the kinds kScan, kUntouched, kDivide and kSize. A scan with
    /// RowReadResponse::more continues after RowReadResponse::row. REQUIRES: the span has no system keys.
    Result<RowReadResponse> read(const RowReadRequest& request, CancelToken& cancel);
    /// Visits all pages that the groups return for a request of the kind kChanges, one group after another.
    Status read_changes(const RowReadRequest& request,
                        const std::function<Status(const RowReadResponse&)>& visit,
                        CancelToken& cancel);
    /// Like read_remote_keys(). Skips system keys, and those that do not fit into one reply of their group.
    Status read_keys(RowReadKind kind, std::vector<std::string> keys, Timestamp at,
                     const RemoteKeyVisitor& visit, CancelToken& cancel);

    /// Returns whether this node is a member of every group.
    bool has_all_groups() const;
    /// Returns whether the local store has the commits of all groups up to `snapshot`.
    bool is_complete_at(Timestamp snapshot);
    /// Like is_complete_at(), but first gets a read index from each leader, and waits briefly until it is applied.
    bool catch_up(Timestamp snapshot, CancelToken& cancel);

    void note_resolved(GroupId group, ResolvedTimestamp resolved);
    /// Returns a timestamp at or below which no group has, or will have, a pending commit.
    Timestamp resolved();

  private:
    struct Progress {
        ResolvedTimestamp newest;
        ResolvedTimestamp applied;  ///< an earlier one, which a busy follower has reached
    };
    bool is_applied(GroupId group, const ResolvedTimestamp& resolved) const;
    bool can_read_here(GroupId group, Timestamp snapshot);
    Result<std::map<GroupId, RowReadResponse>> read_all(std::map<GroupId, ReadGroupRows> requests,
                                                        CancelToken& cancel);

    const GroupLayout layout_;
    const FindReplica find_;
    MvccStore& store_;
    GroupClient& client_;
    LeaderClient& system_;
    std::mutex mutex_;
    std::map<GroupId, Progress> progress_;
};

}  // namespace aerolith
