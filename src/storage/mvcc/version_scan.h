#pragma once

#include <functional>

#include "storage/mvcc/mvcc_store.h"

namespace aerolith {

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

}  // namespace aerolith
