#pragma once

#include "cluster/commands/command.h"
#include "cluster/state/state_names.h"

namespace aerolith {

/// Records the peer address of a cluster member. An empty address marks the node as removed; that record is kept so
/// that its id is never reused. Body: node(u64) address(u32 size, bytes).
struct SetMember {
    static constexpr CommandKind kId = CommandKind::kSetMember;

    std::uint64_t node = 0;
    std::string_view address;

    void fields(auto& archive) { archive(node, address); }
    Status apply(ApplyContext& context) const {
        context.put_state(state_names::member(node), address);
        return {};
    }
};

}  // namespace aerolith
