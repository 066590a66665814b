#pragma once

#include "common/result.h"
#include "storage/timestamp.h"

namespace aerolith {

class CancelToken;
class CommittedRows;
class MvccStore;
class ReadSpans;

/// Returns true if `store` has a version of a user table's key in `reads` that was committed in (snapshot, visible]. The
/// search is bounded and local to this node, so false proves nothing. REQUIRES: ReadSpans::settle() has been called.
Result<bool> find_overwritten_read(MvccStore& store, const ReadSpans& reads, Timestamp snapshot,
                                   Timestamp visible);

/// Like find_overwritten_read(), for commit groups, whose commits this node may not have applied. Compares the first
/// rows of some spans at both timestamps, so it misses a write that has changed nothing.
Result<bool> find_changed_read(CommittedRows& rows, const ReadSpans& reads, Timestamp snapshot,
                               Timestamp now, CancelToken& cancel);

}  // namespace aerolith
