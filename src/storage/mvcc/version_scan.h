#pragma once

#include <functional>

#include "storage/mvcc/mvcc_store.h"

namespace aerolith {

/// A committed row version in the format of the rows family.
struct RowVersion {
    std::string key;
    std::string stored;  ///< a VersionHead followed by the row
};

/// Returns the first rows of `span` as of `at`, up to about `bytes` bytes. Sets `more` to whether the span has further
/// keys.
/// REQUIRES: the GC horizon is not above `at`.
Result<std::vector<RowVersion>> scan_versions(MvccStore& store, const KeySpan& span, Timestamp at,
                                              std::size_t bytes, bool& more);

/// A row version and its lifetime: it is visible to reads at timestamps in [begin, end).
struct VersionLife {
    static constexpr Timestamp kOpenEnd{UINT64_MAX};

    std::string_view key, row;
    Timestamp begin, end;
};

using VersionVisitor = std::function<Status(const VersionLife&)>;

/// Calls `each` for every row version in `spans` that was created or superseded in (from, to]; some may be reported
/// twice. As the scan proceeds, calls `goes_on` with the position `next` and stops if it returns false. The scan can
/// then be resumed from `next`, on any store that has these commits.
/// REQUIRES: `spans` are sorted, and each bound is either between two row keys or a `next` position; the commit `to` is
/// visible; the GC horizon is not above `from`.
Status scan_changes(MvccStore& store, const std::vector<KeySpan>& spans, Timestamp from,
                    Timestamp to, const VersionVisitor& each,
                    const std::function<Result<bool>(std::string_view next)>& goes_on);

/// Writes those `versions` whose keys have no version in `store` yet.
/// REQUIRES: no log entries are applied concurrently.
Status add_missing_versions(MvccStore& store, const std::vector<RowVersion>& versions);

}  // namespace aerolith
