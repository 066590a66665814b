#pragma once

#include "cluster/state/checked_share.h"
#include "cluster/state/group_decisions.h"
#include "txn/gateway/commit_groups.h"

namespace aerolith {

/// The prepared commits of this node's replica of a group. The replica keeps applying entries.
struct MemberState {
    RaftIndex applied_before = 0;  ///< `shares` has every unresolved `Prepare` up to this index
    RaftIndex applied_after = 0;   ///< at or after the `Resolve` of the others
    CheckedShares shares;

    /// Fails with 57P03 unless this node has the group's rows, and checks its entries since the last change of mode.
    static Result<MemberState> read(CommitGroups& groups, GroupId group);
};

/// Returns the progress of this node's replica. Call it before MemberState::read(), which then covers that progress.
Result<MemberProgress> read_member_progress(CommitGroups& groups, GroupId group);

/// Returns `read()`, which may use the group's ownership and rows. Fails with 57P03 if this node is not a member, or if a
/// handover or a snapshot has interfered.
auto read_member_rows(CommitGroups& groups, GroupId group, const auto& read) -> decltype(read()) {
    const RowReadRequest no_keys{RowReadKind::kRows, {}, {}, {}};
    const std::optional<std::uint64_t> version = groups.rows().local_version(group, no_keys);
    if (!version || !groups.rows().is_member(group)) return GroupClient::unavailable(group);
    auto result = read();
    if (groups.rows().local_version(group, no_keys) != version)
        return GroupClient::unavailable(group);
    return result;
}

/// Repeats `attempt` while it fails with 57P03, for at most kGroupWaitSlice. Each repetition follows the group's next
/// applied entry, or the system group's until `snapshot` is visible. Fails at once without the group's rows.
auto await_member(CommitGroups& groups, GroupId group, CancelToken& cancel, const auto& attempt,
                  Timestamp snapshot = {}) -> decltype(attempt()) {
    // An attempt also fails for reasons that end without an entry, such as the installation of a snapshot.
    constexpr std::chrono::milliseconds kMaxPause = kGroupWaitSlice / 10;
    const CommitGroupsHost& host = groups.host();
    const std::shared_ptr<RaftReplica> own = host.find(group), system = host.find(kSystemGroup);
    if (!own || !groups.rows().is_member(group) || !own->has_rows())
        return GroupClient::unavailable(group);
    for (const Deadline deadline = Deadline::after(kGroupWaitSlice);;) {
        const RaftIndex own_index = own->applied_index(), system_index = system->applied_index();
        const bool lags_snapshot = host.system.visible() < snapshot;
        auto result = attempt();
        if (result.ok() || result.error().state() != SqlState::kCannotConnectNow ||
            deadline.passed())
            return result;
        (void)(lags_snapshot ? system : own)
            ->progress()
            .await((lags_snapshot ? system_index : own_index) + 1,
                   earlier(deadline, Deadline::after(kMaxPause)), cancel);
        TRY(cancel.check());
    }
}

}  // namespace aerolith
