#pragma once

#include <cstdint>
#include <memory>
#include <string>
#include <vector>

namespace aerolith {

using RaftIndex = std::uint64_t;  ///< position in the log, starting at 1
using RaftTerm = std::uint64_t;  ///< starts at 1
using RaftNode = std::uint64_t;  ///< node id; 0 means no node
using RaftMillis = std::uint64_t;  ///< milliseconds on the monotonic clock
inline std::int64_t nanos(RaftMillis millis) {
    return static_cast<std::int64_t>(millis) * 1'000'000;
}
using RaftBytes = std::shared_ptr<const std::string>;

enum class RaftEntryKind : std::uint8_t {
    kCommand = 1,
    kBarrier = 2,  ///< a no-op; a leader commits one to learn the commit index
    kConfiguration = 3  ///< the entry's data is an encoded RaftConfiguration
};

struct RaftEntry {
    RaftTerm term = 0;
    RaftEntryKind kind = RaftEntryKind::kCommand;
    RaftBytes data;  ///< never null

    bool operator==(const RaftEntry& other) const {
        return term == other.term && kind == other.kind && *data == *other.data;
    }
};

/// A standby receives the log but does not vote. A spare is listed as a member but receives nothing.
enum class RaftRole : std::uint8_t { kStandby = 0, kVoter = 1, kSpare = 2 };

struct RaftMember {
    RaftNode id = 0;
    RaftRole role = RaftRole::kSpare;
    bool operator==(const RaftMember&) const = default;
};

using RaftConfiguration = std::vector<RaftMember>;

/// The term and vote, which must be durable before the replica sends any message that depends on them.
struct RaftHardState {
    RaftTerm term = 0;
    RaftNode voted_for = 0;
    bool operator==(const RaftHardState&) const = default;
};

/// Describes the state up to a log index. `data` is opaque to Raft: the state itself, or where to fetch it.
struct RaftSnapshot {
    RaftIndex index = 0;
    RaftTerm term = 0;
    RaftConfiguration configuration;
    RaftIndex configuration_index = 0;
    RaftBytes data;  ///< never null when index is not 0

    bool operator==(const RaftSnapshot& other) const {
        return index == other.index && term == other.term && configuration == other.configuration &&
               configuration_index == other.configuration_index && *data == *other.data;
    }
};

}  // namespace aerolith
