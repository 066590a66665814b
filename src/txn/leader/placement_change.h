#pragma once

#include <string_view>
#include <vector>

#include "cluster/raft/raft_types.h"

namespace aerolith {

/// A request to the leader to change which nodes store which rows. Most kinds are methods of PlacementPlan.
struct PlacementChange {
    enum class Kind : std::uint8_t {
        kPlace = 1,
        kMove = 2,
        kFilled = 3,
        kLost = 4,
        kRefill = 5,
        kWriteOff = 6,
        /// Replaces kPlace for the keys of commit groups. Each span is an index, and the first is the table.
        kAssign = 7
    };
    struct Span {
        std::string_view start, end;
        void fields(auto& archive) { archive(start, end); }
    };

    Kind kind = Kind::kPlace;
    /// For kAssign: the caller has used write_index_rule(). Existing rules keep their policy, and new ones are tentative.
    bool is_transactional = false;
    std::vector<Span> spans;
    std::uint32_t replicas = 0;  ///< for kPlace: the replication factor
    /// For kPlace: the labels that a node must have to store the rows; see node_labels.h.
    std::string_view labels;
    RaftNode node = 0;  ///< the affected node; for kMove, the source
    RaftNode to = 0;    ///< for kMove: the destination
    /// For kFilled and kRefill, the log index at which the backfill started, after which `node` applies writes to the
    /// rows. For kLost, the index at which `node` lost its copy. For kAssign, IndexRule::family.
    RaftIndex index = 0;

    void fields(auto& archive) {
        archive(kind, is_transactional, spans, replicas, labels, node, to, index);
    }
};

}  // namespace aerolith
