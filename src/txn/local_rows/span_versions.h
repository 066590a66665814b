#pragma once

#include "cluster/commands/change_ownership.h"

namespace aerolith {

/// A leading part of a key range, and the size of its row versions.
struct MeasuredSpan {
    KeySpan span;
    std::size_t bytes = 0;
};
/// Returns the keys of `span` up to the row with which their versions reach `bytes`.
Result<MeasuredSpan> measure_leading_rows(MvccStore& store, const KeySpan& span, std::size_t bytes);
/// Returns the rows and tombstones of `keys`, and their history above the GC horizon.
Result<SpanVersions> read_span_versions(MvccStore& store, const SpanSet& keys);

}  // namespace aerolith
