#pragma once

#include "cluster/commands/command.h"
#include "cluster/membership/replication_order.h"
#include "cluster/state/state_names.h"

namespace aerolith {

/// Records a change of the replication mode. Logged twice: first to announce the change, then with `in_force` set.
/// Body: see encode_order().
struct SetReplication {
    static constexpr CommandKind kId = CommandKind::kSetReplication;

    ReplicationOrder order;

    void encode(ByteWriter& writer) const { encode_order(writer, order); }
    static Result<SetReplication> decode(ByteReader& reader) {
        return SetReplication{TRY(decode_order(reader))};
    }
    Status apply(ApplyContext& context) const {
        ByteWriter value;
        encode_order(value, order);
        context.put_state(state_names::kReplication, value.bytes());
        return {};
    }
};

}  // namespace aerolith
