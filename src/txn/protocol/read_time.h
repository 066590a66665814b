#pragma once

#include "common/error.h"
#include "storage/timestamp.h"

namespace aerolith {

/// The snapshot of a read. See docs/internals/provisional-snapshots.md.
struct ReadTime {
    ReadTime(Timestamp at, std::uint64_t ticket = 0) : at(at), ticket(ticket) {}

    Timestamp at;
    /// Not 0 if the snapshot is provisional, which means that it may miss acknowledged commits. The read then fails
    /// with read_restart() if one of them can affect it. The value is from GroupRows::next_ticket().
    std::uint64_t ticket;
};

/// Returns the error after which a statement must run again, with a snapshot from the oracle. Clients never see it.
inline Error read_restart() {
    return Error(SqlState::kSerializationFailure, "the provisional snapshot is outdated")
        .because(ErrorReason::kReadRestart);
}

inline bool is_read_restart(const Error& error) {
    return error.reason() == ErrorReason::kReadRestart;
}

}  // namespace aerolith
