#pragma once

#include "cluster/commands/command.h"
#include "cluster/membership/node_admin_state.h"
#include "cluster/state/state_names.h"

namespace aerolith {

/// Sets the administrative state of a node. Body: node(u64) flags(u8, see encode_admin_state()).
/// The stored key is never erased, because a node that installs a snapshot keeps its old value until the snapshot
/// overwrites it.
struct SetAdminState {
    static constexpr CommandKind kId = CommandKind::kSetAdminState;

    std::uint64_t node = 0;
    NodeAdminState standing;

    void encode(ByteWriter& writer) const { writer.put(node).put(encode_admin_state(standing)); }
    static Result<SetAdminState> decode(ByteReader& reader) {
        SetAdminState command;
        command.node = TRY(reader.get<std::uint64_t>());
        command.standing = decode_admin_state(TRY(reader.get<std::uint8_t>()));
        return command;
    }
    Status apply(ApplyContext& context) const {
        const auto flags = static_cast<char>(encode_admin_state(standing));
        context.put_state(state_names::standing(node), {&flags, 1});
        return {};
    }
};

}  // namespace aerolith
