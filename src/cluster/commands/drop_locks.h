#pragma once

#include "cluster/commands/command.h"

namespace aerolith {

/// Records that the leader has released all locks of an unreachable node. Other transactions may take them from now on,
/// so the node must not restore them at a later leader. Body: node(u64).
struct DropLocks {
    static constexpr CommandKind kId = CommandKind::kDropLocks;

    std::uint64_t node = 0;

    void fields(auto& archive) { archive(node); }
    Status apply(ApplyContext& context) const {
        context.drop_locks(node);
        return {};
    }
};

}  // namespace aerolith
