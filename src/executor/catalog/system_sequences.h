#pragma once

#include "catalog/descriptors.h"
#include "txn/sequence_source.h"

namespace aerolith {

/// Gives OIDs, and the numbers of storages.
inline constexpr SequenceId kOidSequence{1, 0};
inline constexpr SequenceOptions kOidOptions{
    .start = kFirstUserOid, .max = UINT32_MAX, .cycle = true};

/// Gives blocks of ids for rows without a primary key.
inline constexpr SequenceId kRowIdSequence{2, 0};
inline constexpr SequenceOptions kRowIdOptions{.increment = 4096};

/// Holds timeline_of() of backups.
inline constexpr SequenceId kTimelineSequence{3, 0};

// Sequence 4 holds the history floor (txn/history_floor.h).

}  // namespace aerolith
