#pragma once

#include <atomic>
#include <mutex>

#include "txn/gateway/member_quorum.h"

namespace aerolith {

/// Reads the rows of commit groups in byzantine mode, without their leaders. A member learns from its replica of the
/// system group which commits a snapshot contains. Thread-safe.
class MemberReads {
  public:
    explicit MemberReads(CommitGroups& groups) : groups_(groups) {}

    /// Returns nullopt if the group does not own all of the keys. Fails with 57P03 if too few members answer in time,
    /// and with 72000 if the snapshot is too old.
    Result<std::optional<RowReadResponse>> read(GroupId group, const RowReadRequest& read,
                                                CancelToken& cancel);
    /// Waits briefly until GroupRows::can_read_here() holds. Fails with 57P03 if it does not.
    Status catch_up(GroupId group, Timestamp snapshot, CancelToken& cancel);
    Result<ReadAtMember::Answer> serve(GroupId group, const ReadAtMember& request,
                                       CancelToken& cancel);

  private:
    /// Like catch_up(), without waiting. Sets `awaits_large_commit` if staged parts are being applied.
    Status resolve(GroupId group, Timestamp snapshot, bool& awaits_large_commit);
    /// Returns whether the snapshot still waits for the group's element of `awaited_`.
    bool is_still_waiting(GroupId group, Timestamp snapshot);
    Status distrust_tracked_changes(CancelToken& cancel);

    CommitGroups& groups_;
    std::atomic<std::uint64_t> tracked_store_{UINT64_MAX};  // MvccStore::replacements()
    /// A small commit that was decided but not resolved. It spares waiting readers the search among all pending ones.
    struct Awaited {
        RaftIndex applied = 0;  ///< the group's applied index at which it was pending
        Timestamp commit;
    };
    std::mutex mutex_;
    std::map<GroupId, Awaited> awaited_;
};

}  // namespace aerolith
