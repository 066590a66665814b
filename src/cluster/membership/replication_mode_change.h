#pragma once

#include <optional>

#include "cluster/signing/replication_mode.h"
#include "common/bytes.h"
#include "common/result.h"

namespace aerolith {

class MvccStore;

/// A change of the cluster's replication mode. Every node stores it durably before it comes into force. Each node then
/// restarts in the new mode as soon as it learns of that. Nodes in different modes reject each other's messages; this
/// is safe because any old quorum intersects any new one.
struct ReplicationModeChange {
    ReplicationMode mode = ReplicationMode::kCrash;
    /// The number of mode changes in the cluster's history, including this one.
    std::uint32_t changes = 0;
    bool in_force = false;
    /// Returns the number of mode changes that have come into force.
    std::uint32_t changes_in_force() const { return in_force ? changes : changes - 1; }
    bool operator==(const ReplicationModeChange&) const = default;
    void fields(auto& archive) { archive(mode, changes, in_force); }
};

/// Decodes the fields() of a change. Fails with XX001 if they are truncated or the mode is unknown.
Result<ReplicationModeChange> decode_mode_change(ByteReader& reader);
/// Returns the latest mode change applied to the store, or `nullopt` if there has been none.
Result<std::optional<ReplicationModeChange>> read_mode_change(MvccStore& store);

}  // namespace aerolith
