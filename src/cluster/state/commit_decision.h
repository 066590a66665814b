#pragma once

#include <cstdint>
#include <string>

#include "cluster/state/origin.h"

namespace aerolith {

/// Lets a checked commit take effect at most once. Each node has numbered slots in the replicated
/// state, one for each of its concurrent commits. A slot holds the log index of the last entry that
/// used it, and an entry is valid only while the slot still holds `previous` (compare-and-swap). A change of the
/// replication mode counts as a use of every slot.
struct CommitTicket {
    /// The number of slots of a node. It bounds the state that a faulty node can create.
    static constexpr std::uint32_t kSlots = 1u << 16;

    std::uint32_t slot = 0;
    std::uint64_t previous = 0;

    bool operator==(const CommitTicket&) const = default;
    void fields(auto& archive) { archive(slot, previous); }
};

/// The outcome of checking a CheckedCommit on the replicas. Only kCommitted changes rows.
enum class CommitVerdict : std::uint8_t {
    kCommitted,
    kAbandoned,   ///< the entry has no transaction and only invalidates its CommitTicket
    kTicketUsed,  ///< an earlier entry has already used the same CommitTicket
    /// The commit timestamp is not above every earlier commit and closed timestamp
    kTimestampTooLow,
    kRowChanged,   ///< a write names a version that is not the newest
    kTableLocked,  ///< a transaction with a conflicting table lock has committed meanwhile
    kReadChanged,  ///< a range that a serializable transaction has read has changed
    kNotSigned,    ///< the gateway that the entry names has not signed it, so the leader is faulty
    /// The gateway has been removed from the cluster, which the leader may not have known yet
    kGatewayRemoved,
    /// The holder of a conflicting lock has committed since the system group's leader granted a LockCondition's lock
    kLockConflict,
    kLockedRowChanged,  ///< like kLockConflict, where only the version of the locked row shows it
    kGroupLockConflict,  ///< like kLockConflict, for a lock that the leader of a commit group has granted
    /// A LockCondition is malformed, or older than the traces that are kept. That is no fault of a leader.
    kLockUnverifiable,
    kDecisionDeleted,  ///< the commit decides a `Prepare` whose abort has been deleted meanwhile
    kNotAuthorized,  ///< the gateway may not make one of the writes. That is no fault of a leader.
    // For entries of any kind, which have no origin and use no ticket
    kIgnoredEntry,   ///< SystemEntryVerdict::kIgnored
    kRejectedEntry,  ///< SystemEntryVerdict::kRejected
};

/// Returns whether an entry with this verdict leaves its CommitTicket invalid.
constexpr bool ends_ticket(CommitVerdict verdict) {
    return verdict != CommitVerdict::kNotSigned && verdict != CommitVerdict::kGatewayRemoved;
}

/// The result of applying a CheckedCommit.
struct CommitDecision {
    Origin origin;
    CommitTicket ticket;
    std::uint64_t index = 0;  ///< index of the log entry
    std::uint64_t term = 0;   ///< term of the log entry
    CommitVerdict verdict = CommitVerdict::kCommitted;
    std::string detail{};  ///< for the client, if the verdict is kNotAuthorized
};

}  // namespace aerolith
