#pragma once

#include <map>

#include "txn/sequence_source.h"

namespace aerolith {

/// The queued AFTER triggers of one statement while they fire at a node that does not lead. A trigger
/// that inserts a row typically needs the leader for a sequence value and for the lock of the new key.
/// Both are fetched in growing blocks, of at most one value for each event that is still queued.
struct TriggerBatch {
    struct Block {
        std::int64_t last = 0;  ///< the value that was returned last
        std::int64_t increment = 1;
        std::int64_t left = 0;  ///< the values after it, which no other session can get
        std::int64_t used = 0;  ///< of this and the earlier blocks
    };

    /// The events of the trigger that fires now, including the present one.
    std::int64_t events_left = 0;
    std::map<SequenceId, Block> blocks;
};

}  // namespace aerolith
