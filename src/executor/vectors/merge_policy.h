#pragma once

#include "executor/vectors/vector_segment.h"

namespace aerolith {

/// Fewer nodes than this get no graph, because comparing all of them is as fast.
inline constexpr std::size_t kMinGraphNodes = 1024;

/// Returns whether this many more bytes of memory may be allocated.
using MemoryCheck = std::function<bool(std::size_t bytes)>;

/// The arguments of a SegmentMerge. `sources` is empty if no merge is due.
struct DueMerge {
    VectorSegments sources;
    bool extends = false;
};

/// Chooses the next merge that builds a graph and fits in memory. No snapshot sees the nodes that ended at or before
/// `horizon`.
DueMerge choose_merge(VectorSegments segments, Timestamp horizon, GraphOptions options,
                      const MemoryCheck& fits);

}  // namespace aerolith
