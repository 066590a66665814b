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

/// The versions in the spans that begin or end in (from, to], in no order, some of them twice.
/// `look_up` is called now and then, and may end it. REQUIRES: the spans ascend, and begin and end
/// between keys; `to` is visible; the horizon is not above `from`.
Status scan_changes(MvccStore& store, const std::vector<KeySpan>& spans, Timestamp from,
                    Timestamp to, const std::function<Status(const VersionLife&)>& each,
                    const std::function<Status()>& look_up);

/// Writes those whose keys have no version here yet. REQUIRES: nothing is applied meanwhile.
Status add_missing_versions(MvccStore& store, const std::vector<RowVersion>& versions);

}  // namespace aerolith
