#pragma once

#include <fmt/format.h>

#include <string>

#include "storage/timestamp.h"

namespace aerolith {

/// A position in the change stream, as shown by pg_current_wal_lsn(). Each commit timestamp owns four consecutive
/// positions, so that a client which confirms a received position plus one does not skip the next transaction.
using Lsn = std::uint64_t;

/// Returns the position after all commits at or before `timestamp`.
constexpr Lsn end_lsn(Timestamp timestamp) {
    return timestamp.value * 4;
}
/// Returns the position of a transaction's commit. A stream that starts there includes the transaction.
constexpr Lsn commit_lsn(Timestamp commit) {
    return end_lsn(commit) - 2;
}
/// Returns the position of a transaction's BEGIN and of all its changes.
constexpr Lsn begin_lsn(Timestamp commit) {
    return end_lsn(commit) - 3;
}
/// Returns the newest commit timestamp that a stream starting at `position` omits. Inverts end_lsn().
constexpr Timestamp timestamp_before(Lsn position) {
    return {position / 4 + (position % 4 == 3)};
}
/// Formats a position like the type pg_lsn.
inline std::string lsn_text(Lsn position) {
    return fmt::format("{:X}/{:X}", position >> 32, position & UINT32_MAX);
}

}  // namespace aerolith
