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
    /// Like `active_share`, for the shares that are sparse; see ShareBalance::is_sparse().
    Oid sparse_share = kInvalidOid;

    /// Makes this the load of both nodes together.
    void add(const NodeLoad& other) {
        const auto merge = [](Oid& share, Oid more) {
            if (more != kInvalidOid && more != share)
                share = share == kInvalidOid ? more : kSeveralShares;
        };
        merge(active_share, other.active_share);
        merge(sparse_share, other.sparse_share);
        if (other.write_pressure > write_pressure) write_pressure = other.write_pressure;
    }
    bool operator==(const NodeLoad&) const = default;
    void fields(auto& archive) { archive(active_share, write_pressure, sparse_share); }
};

/// Returns this node's load, as of the last ShareScheduler::tick(). Thread-safe.
NodeLoad own_node_load();
/// Records the combined load of the other nodes. Thread-safe.
void set_peer_load(const NodeLoad& load);

}  // namespace aerolith
