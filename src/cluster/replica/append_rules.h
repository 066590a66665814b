#pragma once

#include <functional>

#include "cluster/raft/raft_types.h"
#include "cluster/signing/signing_member.h"
#include "storage/mvcc/mvcc_store.h"

namespace aerolith {

/// An entry that a leader has sent in byzantine mode, and the state of the node that is to append it.
struct OfferedEntry {
    std::uint64_t group;
    RaftIndex index;
    const RaftEntry& entry;
    /// Returns an earlier entry of the log that `entry` continues, or nullptr if it is not in memory.
    const std::function<const RaftEntry*(RaftIndex)>& earlier;
    MvccStore& store;
    std::int64_t wall_micros;
    std::uint64_t mode_changes;  ///< the node's Replication::changes
    /// Whether an honest voter has acknowledged an entry at this index, which may be a different one.
    bool was_certified = false;
};

/// Returns whether the node can append the entry now. These rules depend on the node's clock, binary and other replicas,
/// so they cannot be part of a verdict (compare Castro and Liskov, "Practical Byzantine Fault Tolerance", section 4.6).
/// An entry that passes on one honest node eventually passes on all.
bool may_append(const OfferedEntry& offer);

/// Returns whether this node's replica of the system group justifies a handover step or a configuration of a commit group.
/// `before` is the configuration that precedes the entry. The members and the group directory change, so an entry that has
/// passed once can fail later. OfferedEntry::was_certified therefore selects weaker rules.
bool is_justified(const OfferedEntry& offer, const RaftConfiguration& before,
                  const SigningOptions& signing);

}  // namespace aerolith
