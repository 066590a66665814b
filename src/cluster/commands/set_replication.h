#pragma once

#include "cluster/commands/command.h"
#include "cluster/membership/replication_mode_change.h"
#include "cluster/state/state_names.h"

namespace aerolith {

/// Records a change of the replication mode. Logged twice: first to announce the change, then with `in_force` set.
/// Body: the fields of `order`.
struct SetReplication {
    static constexpr CommandKind kId = CommandKind::kSetReplication;

    ReplicationModeChange order;

    void encode(ByteWriter& writer) const { writer.bytes() += encode_fields(order); }
    static Result<SetReplication> decode(ByteReader& reader) {
        return SetReplication{TRY(decode_mode_change(reader))};
    }
    Status apply(ApplyContext& context) const {
        context.put_state(state_names::kReplication, encode_fields(order));
        // The other modes do not keep the records that the conditions of a delayed CheckedCommit refer to.
        context.put_state(state_names::kCommitSlotFloor, encode_fields(context.index()));
        return {};
    }
};

}  // namespace aerolith
