#pragma once

#include <vector>

#include "cluster/commands/command.h"
#include "cluster/state/state_names.h"

namespace aerolith {

/// Starts a digest round: every node computes checksums of its rows as of this log entry, so that the replicas can be
/// compared. `plan` is an encoded DigestPlan (digest_plan.h). Also erases earlier rounds that are no longer
/// needed. The entry must be the last of its apply batch.
///   body = round_count(u32) round_index(u64)* node_count(u32) node(u64)* plan [ timestamp(u64), with commit groups ]
struct TakeDigests {
    static constexpr CommandKind kId = CommandKind::kTakeDigests;

    /// Log indexes of the earlier TakeDigests entries whose plans and digests are to be erased.
    std::vector<std::uint64_t> forgotten;
    /// The nodes that may have stored digests for the rounds in `forgotten`.
    std::vector<std::uint64_t> nodes;
    std::string_view plan;

    void fields(auto& archive) {
        archive(forgotten, nodes);
        archive.remainder(plan);
    }
    Status apply(ApplyContext& context) const {
        for (const std::uint64_t index : forgotten) {
            context.erase_state(state_names::digest_plan(index));
            for (const std::uint64_t node : nodes)
                context.erase_state(state_names::digests(index, node));
        }
        context.put_state(state_names::digest_plan(context.index()), plan);
        context.take_digests();
        return {};
    }
};

/// Stores one node's signed row digests for the TakeDigests entry at log index `index`. Body: index(u64) node(u64),
/// then the encoded NodeDigests.
struct SetDigests {
    static constexpr CommandKind kId = CommandKind::kSetDigests;

    std::uint64_t index = 0;
    std::uint64_t node = 0;
    std::string_view digests;

    void fields(auto& archive) {
        archive(index, node);
        archive.remainder(digests);
    }
    Status apply(ApplyContext& context) const {
        context.put_state(state_names::digests(index, node), digests);
        context.has_digests();
        return {};
    }
};

}  // namespace aerolith
