#pragma once

#include "txn/gateway/group_client.h"

namespace aerolith {

/// A node's cache of the commit groups' key ranges. It may be outdated: a leader rejects requests for keys that it does
/// not own. Thread-safe.
class GroupRoutes {
  public:
    GroupRoutes(GroupLayout layout, GroupClient& client, LeaderClient& system)
        : layout_(layout), client_(client), system_(system) {}

    struct Piece {
        GroupId group = 0;
        KeySpan span;
    };
    GroupId group_of(std::string_view key) const;
    /// Returns the longest part of `span` at its start, in the given direction, that one group owns.
    Piece first_piece(const KeySpan& span, Direction direction = Direction::kForward) const;
    std::vector<Piece> pieces(KeySpan span) const;
    /// Returns the owner of one of the first ranges of keys, which `choice` selects.
    GroupId any_owner(std::uint64_t choice) const;
    /// Returns whether all keys are routed to the groups of their shards.
    bool matches(const std::vector<Shard>& shards) const;

    /// Routes the keys to the group, without asking its leader.
    void learn(const SpanSet& keys, GroupId group);
    /// Asks all leaders for their keys. Returns whether a route has changed.
    bool refresh(CancelToken& cancel);
    /// Returns whether the system group and all commit groups have a leader that answers. A delay is then caused by load.
    /// Always false in byzantine mode, in which a leader can answer and yet never proceed.
    bool are_all_groups_up(CancelToken& cancel);
    /// Prepares to repeat a request that a group has rejected. After `deadline`, fails with 57P03 unless
    /// are_all_groups_up().
    Status reroute(Deadline deadline, CancelToken& cancel);

  private:
    /// REQUIRES: mutex_ is held.
    void assign(const KeySpan& span, GroupId group);

    const GroupLayout layout_;
    GroupClient& client_;
    LeaderClient& system_;
    mutable std::mutex mutex_;
    // The first key of each range. Neighbours have different groups.
    std::map<std::string, GroupId, std::less<>> starts_{{"", kSystemGroup},
                                                        {data_keys().start, kFirstCommitGroup},
                                                        {data_keys().end, kSystemGroup}};
};

}  // namespace aerolith
