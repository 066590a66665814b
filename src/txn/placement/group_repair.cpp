#include "txn/placement/group_repair.h"

#include "cluster/shards/ownership_repair.h"
#include "txn/gateway/commit_groups.h"
#include "txn/gateway/key_owners.h"

namespace aerolith {

Result<std::map<GroupId, GroupRepair>> read_unfinished_repairs(MvccStore& store) {
    std::map<GroupId, GroupRepair> unfinished;
    for (const GroupRepair& repair : TRY(read_group_repairs(store)))
        if (!repair.is_finished) unfinished[repair.group] = repair;
    return unfinished;
}

Result<bool> is_being_repaired(MvccStore& store, GroupId group) {
    return TRY(read_unfinished_repairs(store)).contains(group);
}

Status advance_group_repairs(CommitGroups& groups,
                             const std::function<Status(const SetGroupRepairs&)>& log,
                             CancelToken& cancel) {
    std::map<GroupId, GroupRepair> repairs = TRY(read_unfinished_repairs(groups.host().store));
    const GroupDirectory directory = TRY(GroupDirectory::read(groups.host().store));
    std::set<GroupId> repaired;
    for (auto& [group, repair] : repairs) {
        if (directory.has_ended(group)) repair.survivor = 0;
        if (repair.survivor == 0) continue;
        repaired.insert(group);
        (void)groups.client().call_nodes(
            {{repair.survivor, encode_fields(GroupMessage::kTakeOver, group)}}, cancel);
    }
    while (!repairs.empty()) {
        const std::map<GroupId, GroupOwnership> states =
            TRY(collect_ownership(groups, directory, cancel));
        const std::optional<OwnershipCorrection> step = next_ownership_correction(states, repaired);
        if (!step) {
            SetGroupRepairs finished;
            for (auto& [group, repair] : repairs) {
                repair.is_finished = true;
                if (repaired.contains(group)) repair.keys = states.at(group).held();
                finished.repairs.push_back(repair);
            }
            return log(finished);
        }
        // After the adoption, nothing else would show that rows are missing.
        if (step->adopted.start < step->adopted.end) {
            repairs.at(step->group).missing_keys.add(step->adopted);
            TRY(log({{repairs.at(step->group)}}));
        }
        const CorrectOwnership request{
            {states.at(step->group)}, {step->next}, step->adopted, step->erased};
        if (!groups.client()
                 .call_all<CorrectOwnership>({{step->group, request}}, cancel)
                 .at(step->group)
                 .ok())
            return GroupClient::unavailable(step->group);
    }
    return {};
}

}  // namespace aerolith
