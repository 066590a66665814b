#pragma once

#include "cluster/commands/command.h"
#include "cluster/membership/replication_mode_change.h"
#include "cluster/state/state_names.h"

namespace aerolith {

/// Records a change of the replication mode. Logged twice: first to announce the change, then with `in_force` set.
/// Body: see encode_mode_change().
struct SetReplication {
    static constexpr CommandKind kId = CommandKind::kSetReplication;

    ReplicationModeChange order;

    void encode(ByteWriter& writer) const { encode_mode_change(writer, order); }
    static Result<SetReplication> decode(ByteReader& reader) {
        return SetReplication{TRY(decode_mode_change(reader))};
    }
    Status apply(ApplyContext& context) const {
        ByteWriter value;
        encode_mode_change(value, order);
        context.put_state(state_names::kReplication, value.bytes());
        return {};
    }
};

}  // namespace aerolith
