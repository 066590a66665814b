#pragma once

#include "cluster/commands/command.h"

namespace aerolith {

/// Records that the leader has released all locks of an unreachable node. Other transactions may take them from now on,
/// so the node must not restore them at a later leader. Body: node(u64).
struct DropLocks {
    static constexpr CommandKind kId = CommandKind::kDropLocks;

    std::uint64_t node = 0;

    void encode(ByteWriter& writer) const { writer.put(node); }
    static Result<DropLocks> decode(ByteReader& reader) {
        DropLocks command;
        command.node = TRY(reader.get<std::uint64_t>());
        return command;
    }
    Status apply(ApplyContext& context) const {
        context.drop_locks(node);
        return {};
    }
};

}  // namespace aerolith
