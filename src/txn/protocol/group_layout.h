#pragma once

#include <ranges>

#include "cluster/shards/shard_map.h"
#include "common/bytes.h"

namespace aerolith {

/// The value of --commit-groups. Set once, at startup.
inline std::uint32_t configured_commit_groups = 1;
/// The value of --raft-threads; 0 selects it by the number of cores. Set once, at startup.
inline std::uint32_t configured_raft_threads = 0;
/// The test option --scatter-keys: new tables start with small neighbouring integer keys in different shards.
inline bool scatters_keys = false;

class MvccStore;

using GroupId = std::uint64_t;

/// The commit groups of a cluster. GroupRoutes tells which of them owns a key.
struct GroupLayout {
    std::uint32_t count = 0;  ///< the groups that exist from the start
    /// If set, groups() includes those that were added later. A node has applied the creation of every group that has a
    /// commit at or below its visible timestamp.
    MvccStore* store = nullptr;

    /// The smallest key that does not belong to the system group.
    static constexpr std::string_view kFirstKey{"\0\0\x40\0", 4};
    static_assert(kFirstUserIndexId == 0x4000);
    static bool is_data(std::string_view key) { return key >= kFirstKey && key < kFirstLocalKey; }

    /// Returns the groups that are neither lost nor deleted, ascending.
    std::vector<GroupId> groups() const;
};

/// A rule of the protocol that the simulator can disable, to show that its checks detect the consequence.
enum class GroupGuard : std::uint8_t {
    kNone,
    kReadWait,
    kWaitForUnknown,
    kLeaseCheck,
    kRestorePrepared,
    kLockCheck,
    kRelockCheck,
    kReportedWrites,
    kRecovery,
    kLoggedRefusal,
    kKeptVote,
    kTableLockFence,
    kOwnerCheck,
    kDrain,
    kPointReadWait,
    kCatalogRecall,
    kGracePeriod,
    kFreshTimestamp,
    kHighWaterMark,
    kResolvedBelowPending,
    kRemoteHorizon,
    kConfirmedAbort,
    kMatchingReplies,
    kLoggedRevocation,
    kRestartForNewer,
    kRestartForPending,
    kLeaseRecall,
};

}  // namespace aerolith
