#pragma once

#include "cluster/raft/raft_types.h"
#include "storage/encoding/fields.h"

// The requests with which a node fetches a snapshot in byzantine mode; see docs/internals/byzantine-snapshots.md. Each is
// kTag(u8) group(u64), followed by its fields. Horizons are encoded with IndexHorizons::encode().
namespace aerolith {

/// Requests a *checkpoint*: a view of the node's copy of the group at exactly one log index. The sender repeats the
/// request until the answer has `horizons`. A node keeps one checkpoint for each sender and group.
struct TakeCheckpoint {
    static constexpr std::uint8_t kTag = 204;
    std::uint64_t transfer = 0;  ///< distinguishes the sender's attempts
    RaftIndex index = 0;         ///< 0 only requests the answer
    void fields(auto& archive) { archive(transfer, index); }

    struct Answer {
        RaftIndex applied = 0;      ///< 0 if the node lacks the group's rows
        std::uint64_t voters = 0;   ///< of the group
        std::uint64_t adopted = 0;  ///< the group's handovers whose adoption the node has applied
        std::optional<std::string>
            horizons{};  ///< below which the checkpoint may lack row versions
        void fields(auto& archive) { archive(applied, voters, adopted, horizons); }
    };
};

/// Requests a chunk of the checkpoint. The answer is a SnapshotChunk or its SHA-256 hash, and is the same on all honest
/// nodes. Chunks must be requested in order, and the last one may be requested again.
struct ReadCheckpoint {
    static constexpr std::uint8_t kTag = 205;
    std::uint64_t transfer = 0;
    std::uint32_t chunk = 0;
    bool only_hash = false;
    // The first request determines these for the whole transfer.
    std::string horizons{};     ///< the row versions that are garbage below these are omitted
    std::uint64_t adopted = 0;  ///< the rows of the group's handovers up to this number are omitted
    std::uint64_t chunk_bytes = 0;
    void fields(auto& archive) {
        archive(transfer, chunk, only_hash, horizons, adopted, chunk_bytes);
    }
};

}  // namespace aerolith
