#include "txn/gateway/member_state.h"

namespace aerolith {

Result<MemberState> MemberState::read(CommitGroups& groups, GroupId group) {
    return read_member_rows(groups, group, [&]() -> Result<MemberState> {
        MvccStore& store = groups.host().store;
        const std::shared_ptr<RaftReplica> replica = groups.host().find(group);
        if (TRY(read_checked_epoch(store, group)) != replica->mode_changes())
            return GroupClient::unavailable(group);
        MemberState state;
        state.applied_before = replica->applied_index();
        state.shares = TRY(read_checked_shares(store, group));
        std::string applied;
        if (!TRY(store.get_state(state_names::applied(group), applied)))
            return GroupClient::unavailable(group);
        state.applied_after = TRY(decode_applied(applied)).index;
        // The store's caches follow an entry's write, and precede the applied index.
        if (replica->applied_index() < state.applied_after) return GroupClient::unavailable(group);
        return state;
    });
}

Result<MemberProgress> read_member_progress(CommitGroups& groups, GroupId group) {
    return read_member_rows(groups, group, [&]() -> Result<MemberProgress> {
        MvccStore& store = groups.host().store;
        MemberProgress progress{TRY(read_group_fence(store, group))};
        progress.handovers = TRY(groups.rows().ownership(group))->clock.of(group);
        progress.index = groups.host().find(group)->applied_index();
        return progress;
    });
}

}  // namespace aerolith
