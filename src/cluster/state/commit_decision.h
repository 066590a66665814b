#pragma once

#include <cstdint>

#include "cluster/state/origin.h"
#include "security/digest.h"

namespace aerolith {

/// Lets a checked commit take effect at most once. Each node has numbered slots in the replicated
/// state, one for each of its concurrent commits. A slot holds the log index of the last entry that
/// used it, and an entry is valid only while the slot still holds `previous` (compare-and-swap).
struct CommitTicket {
    std::uint32_t slot = 0;
    std::uint64_t previous = 0;

    bool operator==(const CommitTicket&) const = default;
    void fields(auto& archive) { archive(slot, previous); }
};

/// The outcome of checking a CheckedCommit on the replicas. Only kCommitted changes rows.
enum class CommitVerdict : std::uint8_t {
    kCommitted,
    kAbandoned,  ///< the entry has no transaction and only invalidates its CommitTicket
    kTicketUsed,  ///< an earlier entry has already used the same CommitTicket
    /// The commit timestamp is not above every earlier commit and closed timestamp
    kTimestampTooLow,
    kRowChanged,       ///< a write names a version that is not the newest
    kTableLocked,      ///< a transaction with a conflicting table lock has committed meanwhile
    kReadChanged,      ///< a range that a serializable transaction has read has changed
};

/// The result of applying a CheckedCommit. Whatever the verdict, its CommitTicket cannot be used again.
struct CommitDecision {
    Origin origin;
    CommitTicket ticket;
    std::uint64_t index = 0;  ///< index of the log entry
    std::uint64_t term = 0;  ///< term of the log entry
    CommitVerdict verdict = CommitVerdict::kCommitted;
    /// The CommitDigest of the applied commit. Computed only for kCommitted, and only on the node that awaits the
    /// entry.
    Digest digest{};
};

}  // namespace aerolith
