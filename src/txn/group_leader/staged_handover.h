#pragma once

#include "txn/protocol/group_messages.h"

namespace aerolith {

/// Logs one of the SpanVersions::chunks of a handover in the recipient, ahead of AdoptKeys.
struct StageHandover {
    static constexpr GroupMessage kKind = GroupMessage::kStageHandover;
    using Answer = bool;  ///< whether the chunk or the adoption is logged
    GroupId from = 0;
    std::uint64_t handover = 0;  ///< the count of `from` in AdoptKeys::clock
    std::string_view bytes;
    void fields(auto& archive) { archive(from, handover, bytes); }
};

/// Returns the SpanVersions::chunk_prefix of the handovers from a group.
std::string handover_chunk_prefix(GroupId from);

}  // namespace aerolith
