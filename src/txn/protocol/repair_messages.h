#pragma once

#include "cluster/shards/group_ownership.h"
#include "txn/protocol/group_messages.h"

namespace aerolith {

// The requests of PeerService::kGroups that repair a group; see docs/internals/group-repair.md.

/// Requests the state of a node's replica of each commit group.
struct ListReplicas {
    static constexpr GroupMessage kKind = GroupMessage::kListReplicas;

    struct Line {
        GroupId group = 0;
        RaftNode node = 0;
        RaftTerm term = 0, last_term = 0;
        RaftIndex last_index = 0;
        bool has_rows = false;
        bool can_elect = false;  ///< the node is a voter, and connected to a majority of the voters
        Timestamp resolved;      ///< see GroupRows::applied_through()
        bool leads = false;
        void fields(auto& archive) {
            archive(group, node, term, last_term, last_index, has_rows, can_elect, resolved, leads);
        }
    };
    using Answer = std::vector<Line>;
};

/// Requests the keys of a group from its leader, even during the group's repair.
struct ReadOwnership {
    static constexpr GroupMessage kKind = GroupMessage::kReadOwnership;
    void fields(auto&) {}

    struct Answer {
        GroupOwnership state;
        void fields(auto& archive) { archive(state, state.clock.counts); }
    };
};

/// Applies an OwnershipCorrection to a group that is being repaired, if its state is still `expected`.
struct CorrectOwnership {
    static constexpr GroupMessage kKind = GroupMessage::kCorrectOwnership;
    using Answer = bool;  ///< whether the change is logged

    ReadOwnership::Answer expected, next;
    SpanField adopted;
    SpanSet erased;
    void fields(auto& archive) { archive(expected, next, adopted, erased); }
};

}  // namespace aerolith
