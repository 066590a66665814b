#pragma once

#include "cluster/commands/command.h"
#include "cluster/state/state_names.h"

namespace aerolith {

/// Replaces the shard map. Body: the output of ShardMap::encode() (u32 size, bytes).
struct SetShardMap {
    static constexpr CommandKind kId = CommandKind::kSetShardMap;

    std::string_view map;

    void encode(ByteWriter& writer) const { writer.put(map); }
    static Result<SetShardMap> decode(ByteReader& reader) {
        return SetShardMap{TRY(reader.get_string())};
    }
    Status apply(ApplyContext& context) const {
        context.put_state(state_names::kShardMap, map);
        context.set_shard_map(map);
        return {};
    }
};

}  // namespace aerolith
