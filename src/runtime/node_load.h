#pragma once

#include <cstdint>

#include "common/oid.h"

namespace aerolith {

/// What the scheduler of one node needs to know about another.
struct NodeLoad {
    static constexpr Oid kSeveralShares = UINT32_MAX;

    /// The ResourceShare::id of the only share that is active, kSeveralShares, or kInvalidOid if there is none.
    Oid active_share = kInvalidOid;
    /// How close the storage engine is to stalling writes, from 0 (not at all) to 100.
    std::uint8_t write_pressure = 0;

    /// Makes this the load of both nodes together.
    void add(const NodeLoad& other) {
        if (other.active_share != kInvalidOid && other.active_share != active_share)
            active_share = active_share == kInvalidOid ? other.active_share : kSeveralShares;
        if (other.write_pressure > write_pressure) write_pressure = other.write_pressure;
    }
    bool operator==(const NodeLoad&) const = default;
    void fields(auto& archive) { archive(active_share, write_pressure); }
};

/// Returns this node's load, as of the last ShareScheduler::tick(). Thread-safe.
NodeLoad own_node_load();
/// Records the combined load of the other nodes. Thread-safe.
void set_peer_load(const NodeLoad& load);

}  // namespace aerolith
