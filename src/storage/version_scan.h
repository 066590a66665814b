#pragma once

#include <functional>

#include "storage/mvcc_store.h"

namespace aerolith {

/// A committed row as the store has it.
struct RowVersion {
    std::string key;
    std::string stored;  ///< its VersionHead and the row
};

/// The first rows of a span as they were at a timestamp, of about so many bytes; `more`: whether
/// the span goes on behind them. REQUIRES: the horizon is not above the timestamp.
Result<std::vector<RowVersion>> scan_versions(MvccStore& store, const KeySpan& span, Timestamp at,
                                              std::size_t bytes, bool& more);

/// A version is what reads see from `begin` on, and before `end`.
struct VersionLife {
    static constexpr Timestamp kOpenEnd{UINT64_MAX};

    std::string_view key, row;
    Timestamp begin, end;
};

using VersionVisitor = std::function<Status(const VersionLife&)>;

/// The versions in the spans that begin or end in (from, to], some of them twice. `goes_on` is asked on the way; when
/// it says no, the rest are those from `next` on, in any store that has these commits. REQUIRES: the spans ascend, and
/// begin and end between keys or at such a place; `to` is visible; the horizon is not above `from`.
Status scan_changes(MvccStore& store, const std::vector<KeySpan>& spans, Timestamp from,
                    Timestamp to, const VersionVisitor& each,
                    const std::function<Result<bool>(std::string_view next)>& goes_on);

/// Writes those whose keys have no version here yet. REQUIRES: nothing is applied meanwhile.
Status add_missing_versions(MvccStore& store, const std::vector<RowVersion>& versions);

}  // namespace aerolith
