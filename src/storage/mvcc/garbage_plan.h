#pragma once

#include <functional>

#include "storage/ordered_store.h"
#include "storage/timestamp.h"

namespace aerolith {

/// A key range that is worth compacting.
struct GarbageRange {
    Family family = Family::kRows;
    KeySpan span;
    std::uint64_t freed_bytes = 0;  ///< estimated disk space that the compaction frees
};

/// Returns the timestamp up to which the versions of an index may be removed.
using HorizonOf = std::function<Timestamp(std::uint32_t index)>;

/// Returns the ranges of the rows or history family whose compaction would free a significant fraction of the bytes
/// that it rewrites, largest gain first. Compaction work is thus proportional to the garbage and not to the table size.
/// Reads no table data.
std::vector<GarbageRange> plan_garbage_collection(Family family,
                                                  const std::vector<FileSummary>& files,
                                                  const HorizonOf& horizon_of);

}  // namespace aerolith
