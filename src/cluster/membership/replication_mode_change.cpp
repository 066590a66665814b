#include "cluster/membership/replication_mode_change.h"

#include "cluster/state/state_names.h"
#include "storage/mvcc/mvcc_store.h"

namespace aerolith {

Result<ReplicationModeChange> decode_mode_change(ByteReader& reader) {
    ReplicationModeChange order;
    order.mode = TRY(reader.get<ReplicationMode>());
    order.changes = TRY(reader.get<std::uint32_t>());
    order.in_force = TRY(reader.get<std::uint8_t>()) != 0;
    if (order.mode > ReplicationMode::kByzantine)
        return Error(SqlState::kDataCorrupted, "replication mode change has an unknown mode");
    return order;
}

Result<std::optional<ReplicationModeChange>> read_mode_change(MvccStore& store) {
    std::string value;
    if (!TRY(store.get_state(state_names::kReplication, value)))
        return std::optional<ReplicationModeChange>();
    ByteReader reader(value);
    return std::optional(TRY(decode_mode_change(reader)));
}

}  // namespace aerolith
