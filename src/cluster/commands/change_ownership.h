#pragma once

#include "cluster/commands/command.h"
#include "cluster/raft/raft_types.h"
#include "cluster/shards/group_ownership.h"
#include "security/ed25519.h"

namespace aerolith {

/// The stored row versions of some key ranges. Each range has its rows in key order, and then its history.
struct SpanVersions {
    /// The first byte of `chunk_prefix`.
    static constexpr char kChunkRecord[] = "G";

    struct Version {
        bool is_history = false;
        std::string key, stored;
        void fields(auto& archive) { archive(is_history, key, stored); }
    };
    SpanSet keys;
    std::vector<Version> versions;
    /// If not empty, the group's records with these names after `chunk_prefix` hold the encoded `versions`.
    std::vector<std::string> chunks{};
    std::string chunk_prefix{};
    void fields(auto& archive) { archive(keys, versions, chunks, chunk_prefix); }

    /// Returns the versions in the group's `chunks`, or nullopt if these are missing, malformed or above `max_bytes`.
    Result<std::optional<std::vector<Version>>> read_chunks(MvccStore& store, std::uint64_t group,
                                                            std::size_t max_bytes = SIZE_MAX) const;
};

/// A member's confirmation that its group has released or adopted keys; see handover_proof.h.
struct HandoverSignature {
    RaftNode node = 0;
    Timestamp
        horizon{};  ///< for a release: the GC horizon from which on the confirmed row versions are complete
    Ed25519Signature bytes{};

    void fields(auto& archive) {
        archive(node, horizon);
        for (std::uint8_t& byte : bytes) archive(byte);
    }
};

/// The justification of a ChangeOwnership in a checked log.
struct HandoverStep {
    enum class Kind : std::uint8_t { kRelease, kAdoption, kErasure, kRepair };
    Kind kind = Kind::kRelease;
    /// Of the former owner's members for kAdoption, and of the recipient's members for kErasure.
    std::vector<HandoverSignature> signatures{};
    // Only for kAdoption
    std::uint64_t from = 0;  ///< the former owner
    HandoverClock clock{};   ///< of the former owner
    Timestamp time{};        ///< for GroupOwnership::adopted_at
    std::string digest{};    ///< see digest_of_versions()

    void fields(auto& archive) { archive(kind, signatures, from, clock, time, digest); }
};

/// One step of a handover of keys in the log of a commit group. It has its own batch. Body: the fields in order.
struct ChangeOwnership {
    static constexpr CommandKind kId = CommandKind::kChangeOwnership;
    GroupOwnership next;
    SpanVersions adopted{};  ///< replaces the rows of its keys
    SpanSet erased{};
    std::optional<HandoverStep> step{};  ///< only in a checked log

    void fields(auto& archive) { archive(next, next.clock, adopted, erased, step); }
    Status apply(ApplyContext& context) const;
};

}  // namespace aerolith
