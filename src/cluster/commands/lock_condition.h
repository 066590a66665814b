#pragma once

#include <cstdint>
#include <string>

#include "storage/timestamp.h"

namespace aerolith {

/// A commit condition for one lock on a row, a catalog object or an advisory key: no transaction that held the lock in
/// one of the modes in `conflicts` may have committed after `since`. See docs/internals/byzantine-locks.md.
struct LockCondition {
    static constexpr std::uint8_t kModes = 8;
    /// The replicas apply no other entry while they check a commit, so they reject one that names more locks.
    static constexpr std::size_t kMaxPerCommit = 100'000;

    /// Each space has its own traces, so that busy tables do not evict those of the catalog.
    enum class Space : std::uint8_t { kRow, kCatalogRow, kObject, kAdvisory };
    /// Identifies the locked object, with the numbers of its LockTag.
    struct Name {
        Space space = Space::kRow;
        std::uint32_t high = 0;
        std::uint64_t low = 0;

        bool operator==(const Name&) const = default;
        void fields(auto& archive) { archive(space, high, low); }
    };

    Name name;
    std::uint8_t mode = 0;  ///< of the trace that the commit leaves, at most kModes; 0 leaves none
    std::uint16_t conflicts = 0;        ///< bit n is mode n
    Timestamp since;                    ///< the newest commit at the grant; 0 if it is unknown
    bool is_from_commit_group = false;  ///< false if the system group's leader has granted the lock
    /// If not empty, the row at this key must also have no live version that is newer than `since`.
    std::string row_key;

    /// Returns whether a newer trace of the same lock with this mode fails the condition.
    bool excludes(std::uint8_t trace_mode) const {
        return trace_mode != 0 && trace_mode <= kModes && (conflicts >> trace_mode & 1) != 0;
    }
    void fields(auto& archive) {
        archive(name, mode, conflicts, since, is_from_commit_group, row_key);
    }
};

}  // namespace aerolith
