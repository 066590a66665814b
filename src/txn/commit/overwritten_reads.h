#pragma once

#include "common/result.h"
#include "storage/timestamp.h"

namespace aerolith {

class MvccStore;
class ReadSpans;

/// Returns true if `store` has a version of a user table's key in `reads` that was committed in (snapshot, visible]. The
/// search is bounded and local to this node, so false proves nothing. REQUIRES: ReadSpans::settle() has been called.
Result<bool> find_overwritten_read(MvccStore& store, const ReadSpans& reads, Timestamp snapshot,
                                   Timestamp visible);

}  // namespace aerolith
