#pragma once

#include "cluster/shards/shard_map.h"
#include "cluster/state/state_names.h"
#include "common/bytes.h"
#include "storage/mvcc/mvcc_store.h"

// The GC horizon of a node with commit groups survives restarts. Other nodes read its row versions at timestamps that
// it has not protected, and must get an error if some are gone.
namespace aerolith {

/// Records the horizon. It becomes durable with the next flush of the store.
inline Status write_stored_horizon(MvccStore& store, Timestamp horizon) {
    const auto batch = store.engine().new_batch();
    batch->put(Family::kState, state_names::group_snapshot_horizon(kSystemGroup),
               ByteWriter().put(horizon.value).take());
    return store.engine().write(*batch);
}

/// Returns the recorded horizon, or 0 if there is none.
inline Result<Timestamp> read_stored_horizon(MvccStore& store) {
    std::string value;
    if (!TRY(store.get_state(state_names::group_snapshot_horizon(kSystemGroup), value)))
        return Timestamp();
    return Timestamp{TRY(ByteReader(value).get<std::uint64_t>())};
}

}  // namespace aerolith
