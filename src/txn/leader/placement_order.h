#pragma once

#include <string_view>
#include <vector>

#include "cluster/raft/raft_types.h"

namespace aerolith {

/// What a leader is to change in who has which rows; see the functions of PlacementPlan.
struct PlacementOrder {
    enum class Kind : std::uint8_t {
        kPlace = 1,
        kMove = 2,
        kFilled = 3,
        kLost = 4,
        kRefill = 5,
        kWriteOff = 6
    };
    struct Span {
        std::string_view start, end;
        void fields(auto& archive) { archive(start, end); }
    };

    Kind kind = Kind::kPlace;
    std::vector<Span> spans;
    std::uint32_t replicas = 0;  ///< kPlace
    std::string_view labels;     ///< kPlace; see node_labels.h
    RaftNode node = 0;           ///< the one it is about; of kMove who has the rows now
    RaftNode to = 0;             ///< kMove
    RaftIndex index =
        0;  ///< kFilled, kRefill: what the node applies since; kLost: where it lost them

    void fields(auto& archive) { archive(kind, spans, replicas, labels, node, to, index); }
};

}  // namespace aerolith
