#pragma once

#include <span>

#include "common/result.h"
#include "storage/timestamp.h"

namespace aerolith {

class MvccStore;
class WriteSet;

/// Writes the rows of temporary tables (local_index_ids.h) to the store, without the log. Skips the indexes `dropped`.
/// Cannot be cancelled, and may have written some of the rows after an error.
/// REQUIRES: `commit` is above all snapshots that the session has had.
Status commit_local_writes(const WriteSet& writes, std::span<const std::uint32_t> dropped,
                           Timestamp commit, MvccStore& store);

}  // namespace aerolith
