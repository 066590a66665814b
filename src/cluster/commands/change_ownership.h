#pragma once

#include "cluster/commands/command.h"
#include "cluster/shards/group_ownership.h"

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

/// One step of a handover of keys in the log of a commit group. It has its own batch. Body: the fields in order.
struct ChangeOwnership {
    static constexpr CommandKind kId = CommandKind::kChangeOwnership;
    GroupOwnership next;
    SpanVersions adopted{};  ///< replaces the rows of its keys
    SpanSet erased{};

    void fields(auto& archive) { archive(next, next.clock, adopted, erased); }
    Status apply(ApplyContext& context) const;
};

}  // namespace aerolith
