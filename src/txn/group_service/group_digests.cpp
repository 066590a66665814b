#include "txn/group_service/group_digests.h"

#include "txn/gateway/commit_groups.h"

namespace aerolith {

Status await_own_groups(CommitGroups& groups, Timestamp at, CancelToken& cancel) {
    GroupRows& rows = groups.rows();
    LeaderClient& system = groups.host().system;
    const Deadline deadline = system.next_leader_deadline();
    for (const GroupId group : groups.host().layout.groups()) {
        for (;; system.pause()) {
            rows.catch_up(group, at, cancel);
            if (!rows.is_member(group) || rows.can_read_here(group, at)) break;
            TRY(cancel.check());
            if (deadline.passed() || system.stopped()) return GroupClient::unavailable(group);
        }
    }
    return {};
}

DigestGroups groups_for_digests(CommitGroups& groups) {
    DigestGroups access;
    access.now = [&groups](CancelToken& cancel) -> Result<Timestamp> {
        const CommitGroupsHost& host = groups.host();
        if (!host.byzantine) return TRY(host.snapshots.take(cancel)).timestamp;
        // Without the oracle, only a commit provides a new timestamp.
        SystemLockOwner owner(host.locks);
        TRY(commit_in_system_group(host, owner, WriteTransactionBuilder({}), cancel));
        return host.system.visible();
    };
    access.catch_up = std::bind_front(await_own_groups, std::ref(groups));
    access.local_version = [&groups](const KeySpan& span, Timestamp at) {
        std::optional<std::uint64_t> version;
        for (const GroupId group : groups.host().layout.groups())
            if (!version)
                version = groups.rows().local_version(group, {RowReadKind::kScan, at, {}, span});
        return version;
    };
    return access;
}

}  // namespace aerolith
