#pragma once

#include <functional>
#include <string>
#include <string_view>

#include "common/result.h"

namespace aerolith {

// Multiplexes the frames of several Raft groups into one message between two nodes:
//   message = { group(u64) frame(u32 size, bytes) }*
// A frame is a RaftFrame (raft_frame.h), except for kLeaderAnnouncementGroup (leader_announcer.h) and kHeartbeatGroup.
// The latter is empty, and shows that a node is alive although it does not respond; see RaftReplica::keep_alive().

inline constexpr std::uint64_t kHeartbeatGroup = 0;
inline constexpr std::uint64_t kLeaderAnnouncementGroup = UINT64_MAX;

void append_group_frame(std::string& message, std::uint64_t group, std::string_view frame);
/// Calls `each` for every frame. Safe for untrusted input: stops with an error at the first malformed frame.
Status for_each_group_frame(
    std::string_view message,
    const std::function<void(std::uint64_t group, std::string_view frame)>& each);

}  // namespace aerolith
