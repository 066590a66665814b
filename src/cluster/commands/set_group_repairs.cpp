#include "cluster/commands/set_group_repairs.h"

#include "cluster/commands/set_admin_state.h"
#include "cluster/commands/set_member.h"

namespace aerolith {

Result<std::vector<GroupRepair>> read_group_repairs(MvccStore& store) {
    std::vector<GroupRepair> repairs;
    const auto records = store.iterate_state(state_names::kRepairPrefix);
    for (records->seek(state_names::kRepairPrefix); records->valid(); records->next()) {
        ByteReader reader(records->value());
        repairs.push_back(TRY(decode_body<GroupRepair>(reader)));
    }
    TRY(records->status());
    return repairs;
}

Status SetGroupRepairs::apply(ApplyContext& context) const {
    for (const GroupRepair& repair : repairs)
        context.put_state(state_names::repair(repair.group), encode_fields(repair));
    for (const RaftNode node : removed) {
        TRY((SetMember{node, {}}.apply(context)));
        // A removed node is otherwise accepted until it has left all groups.
        TRY((SetAdminState{node, {.quarantined = true}}.apply(context)));
    }
    return {};
}

}  // namespace aerolith
