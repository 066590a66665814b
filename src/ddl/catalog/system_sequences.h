#pragma once

#include "catalog/descriptors.h"
#include "storage/mvcc/ledger_keys.h"
#include "txn/sequences/sequence_source.h"

namespace aerolith {

/// The sequence that allocates OIDs and storage ids.
inline constexpr SequenceId kOidSequence{1, 0};
inline constexpr SequenceOptions kOidOptions{
    .start = kFirstUserOid, .max = kLedgerBlockIndex - 1, .cycle = true};

/// The sequence that allocates blocks of row ids for tables without a primary key.
inline constexpr SequenceId kRowIdSequence{2, 0};
inline constexpr SequenceOptions kRowIdOptions{.increment = 4096};

/// The sequence that stores the backup timeline number returned by timeline_of().
inline constexpr SequenceId kTimelineSequence{3, 0};

// Sequence 4 is reserved for the history floor; see txn/cleanup/history_floor.h.
// Sequence 5 allocates transaction IDs; see txn/commit/xid_registry.h.

/// The sequence that stores the name of the cluster's folder in the cold tier.
inline constexpr SequenceId kColdFolderSequence{6, 0};

}  // namespace aerolith
