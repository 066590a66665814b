#pragma once

#include "cluster/commands/command.h"
#include "cluster/shards/group_ownership.h"

namespace aerolith {

/// The stored row versions of a key range.
struct SpanVersions {
    struct Version {
        bool is_history = false;
        std::string key, stored;
        void fields(auto& archive) { archive(is_history, key, stored); }
    };
    SpanField span;
    std::vector<Version> versions;
    /// If not empty, the group's records with these names after `chunk_prefix` hold the encoded `versions`.
    std::vector<std::string> chunks{};
    std::string chunk_prefix{};
    void fields(auto& archive) { archive(span, versions, chunks, chunk_prefix); }
};

/// One step of a handover of keys in the log of a commit group. It has its own batch. Body: the fields in order.
struct ChangeOwnership {
    static constexpr CommandKind kId = CommandKind::kChangeOwnership;
    GroupOwnership next;
    SpanVersions adopted{};  ///< replaces the rows of its span
    SpanField erased{};

    void fields(auto& archive) { archive(next, next.clock, adopted, erased); }
    Status apply(ApplyContext& context) const;
};

}  // namespace aerolith
