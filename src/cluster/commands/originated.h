#pragma once

#include "cluster/commands/command.h"

namespace aerolith {

/// Wraps another entry with its Origin, so that the requesting node can tell when the entry is applied.
/// Body: node(u64) number(u64), then the inner entry.
struct OriginatedCommand {
    static constexpr CommandKind kId = CommandKind::kOriginated;

    Origin origin;
    std::string_view inner;

    void encode(ByteWriter& writer) const {
        writer.put(origin.node).put(origin.number);
        writer.bytes().append(inner);
    }
    static Result<OriginatedCommand> decode(ByteReader& reader);
    Status apply(ApplyContext& context) const;
};

}  // namespace aerolith
