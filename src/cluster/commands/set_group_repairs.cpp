#include "cluster/commands/set_group_repairs.h"

#include "cluster/commands/field_codec.h"
#include "cluster/commands/set_admin_state.h"
#include "cluster/commands/set_member.h"

namespace aerolith {

Result<std::vector<GroupRepair>> read_group_repairs(MvccStore& store) {
    std::vector<GroupRepair> repairs;
    const auto records = store.iterate_state(state_names::kRepairPrefix);
    for (records->seek(state_names::kRepairPrefix); records->valid(); records->next()) {
        ByteReader reader(records->value());
        repairs.push_back(TRY(decode_command_fields<GroupRepair>(reader)));
    }
    TRY(records->status());
    return repairs;
}

void SetGroupRepairs::encode(ByteWriter& writer) const {
    encode_command_fields(*this, writer);
}

Result<SetGroupRepairs> SetGroupRepairs::decode(ByteReader& reader) {
    return decode_command_fields<SetGroupRepairs>(reader);
}

Status SetGroupRepairs::apply(ApplyContext& context) const {
    for (const GroupRepair& repair : repairs) {
        FieldWriter value;
        value(repair);
        context.put_state(state_names::repair(repair.group), value.take());
    }
    for (const RaftNode node : removed) {
        TRY((SetMember{node, {}}.apply(context)));
        // A removed node is otherwise accepted until it has left all groups.
        TRY((SetAdminState{node, {.quarantined = true}}.apply(context)));
    }
    return {};
}

}  // namespace aerolith
