#pragma once

#include <ranges>

#include "cluster/shards/shard_map.h"
#include "common/bytes.h"

namespace aerolith {

/// The value of the test option --commit-groups; 0 if the system group commits all rows. Set once, at startup.
inline std::uint32_t configured_commit_groups = 0;

using GroupId = std::uint64_t;

/// Assigns each key to the group that locks, logs and applies it. The assignment never changes.
struct GroupLayout {
    std::uint32_t count = 0;

    /// The smallest key that does not belong to the system group.
    static constexpr std::string_view kFirstKey{"\0\0\x40\0", 4};
    static_assert(kFirstUserIndexId == 0x4000);
    static bool is_data(std::string_view key) { return key >= kFirstKey; }

    std::vector<GroupId> groups() const {
        std::vector<GroupId> all;
        for (GroupId i = 1; i <= count; ++i) all.push_back(kSystemGroup + i);
        return all;
    }
    /// Hashes the key (FNV-1a) without its index id, so that equal keys of different tables share a group.
    GroupId group_of(std::string_view key) const {
        if (!is_data(key)) return kSystemGroup;
        std::uint32_t hash = 2166136261u;
        for (std::size_t i = kFirstKey.size(); i < key.size(); ++i)
            hash = (hash ^ static_cast<unsigned char>(key[i])) * 16777619u;
        return kSystemGroup + 1 + hash % count;
    }
    /// Returns the commit groups that may own keys of `span`.
    std::vector<GroupId> groups_of(const KeySpan& span) const {
        if (span.end <= kFirstKey) return {};
        return span.end == span.start + '\0' ? std::vector{group_of(span.start)} : groups();
    }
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
    kReadValidation,
    kHeldReads,
    kRecovery,
    kLoggedRefusal,
    kKeptVote,
    kTableLockFence,
};

}  // namespace aerolith
