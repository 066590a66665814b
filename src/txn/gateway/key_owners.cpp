#include "txn/gateway/key_owners.h"

#include "cluster/shards/dropped_indexes.h"
#include "cluster/shards/ownership_repair.h"
#include "txn/gateway/commit_groups.h"

namespace aerolith {

// A group's state never returns to an earlier value, so two equal readings prove that (a double collect).
Result<std::map<GroupId, GroupOwnership>> collect_ownership(CommitGroups& groups,
                                                            const GroupDirectory& directory,
                                                            CancelToken& cancel) {
    std::map<GroupId, ReadOwnership> requests;
    for (GroupId group = kFirstCommitGroup; directory.find(group); ++group)
        if (!directory.has_ended(group)) requests[group] = {};
    const auto first = groups.client().call_all(requests, cancel);
    std::map<GroupId, GroupOwnership> states;
    for (const auto& [group, second] : groups.client().call_all(requests, cancel)) {
        if (!first.at(group).ok() || !second.ok() ||
            encode_fields(*first.at(group)) != encode_fields(*second))
            return GroupClient::unavailable(group);
        // These keys are about to lose their owner.
        if (second->state.outgoing && directory.is_lost(second->state.recipient))
            return GroupClient::unavailable(group);
        states[group] = second->state;
    }
    return states;
}

Status check_not_lost(CommitGroups& groups, std::string_view key, CancelToken& cancel) {
    MvccStore& store = groups.host().store;
    const GroupDirectory directory = TRY(GroupDirectory::read(store));
    if (key.size() < sizeof(std::uint32_t) ||
        std::ranges::count(directory.groups, GroupSpec::State::kLost, &GroupSpec::state) == 0 ||
        !TRY(read_dropped_indexes(store)).contains(load_big<std::uint32_t>(key.data())))
        return {};
    const auto states = collect_ownership(groups, directory, cancel);
    if (!states.ok() || !unowned_keys(*states).contains(key)) return {};
    return Error(SqlState::kSnapshotTooOld, "the rows of the dropped table are lost")
        .detail("They were stored in a commit group whose nodes have been removed.")
        .hint("Use RESTORE TABLE to restore the table from a backup.");
}

}  // namespace aerolith
