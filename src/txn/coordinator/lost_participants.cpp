#include "txn/coordinator/lost_participants.h"

#include "txn/prepared/prepared_transaction.h"

namespace aerolith {

bool confirm_abort(CommitGroups& groups, const CommitId& id,
                   const std::vector<GroupId>& participants, const CancelToken& cancel) {
    LeaderClient& system = groups.host().system;
    std::map<GroupId, RequestGroupVote> open;
    for (const GroupId group : participants) open[group].id = id;
    const Deadline deadline = system.next_leader_deadline();
    const Deadline if_cancelled = Deadline::after(system.timeouts().release);
    for (CancelToken never;; system.pause()) {
        for (const auto& [group, request] : open) groups.client().send(group, {id, std::nullopt});
        for (const auto& [group, vote] : groups.client().call_all(open, never)) {
            if (!vote.ok() || !vote->is_refusal()) continue;
            open.erase(group);
            // The first group is never lost.
            if (open.empty() || group == kFirstCommitGroup) return true;
        }
        if ((cancel.is_cancelled() ? if_cancelled : deadline).passed() || system.stopped())
            return false;
    }
}

std::string prepared_groups_key(std::string_view id) {
    return keys_of_index(kPreparedIndexId).start.append("g").append(id);
}

Result<std::vector<GroupId>> read_prepared_groups(MvccStore& store, std::string_view id) {
    RowBuffer row;
    const MvccStore::Version version = TRY(store.latest(prepared_groups_key(id), row));
    if (!version.found || version.deleted) return std::vector<GroupId>();
    return decode_fields<std::vector<GroupId>>(row.view());
}

Status release_ended_holds(const CommitGroupsHost& host, GroupLeader& leader, CancelToken& cancel) {
    const auto has_ended = [&](const std::string& id) -> Result<bool> {
        // The row is also missing while a snapshot is installed.
        const std::uint64_t replacements = host.store.replacements();
        if (host.find(kSystemGroup)->is_suspended()) return false;
        const std::vector<GroupId> groups = TRY(read_prepared_groups(host.store, id));
        return std::ranges::count(groups, leader.group()) == 0 &&
               host.store.replacements() == replacements;
    };
    for (const auto& [id, holder] : leader.prepared_holds()) {
        if (!TRY(has_ended(id))) continue;
        TRY(host.snapshot(cancel));  // this node may not have applied PREPARE TRANSACTION yet
        if (!TRY(has_ended(id)) || host.find(kSystemGroup)->is_suspended()) continue;
        leader.release_hold(id, holder, TRY(host.now(cancel)));
    }
    return {};
}

}  // namespace aerolith
