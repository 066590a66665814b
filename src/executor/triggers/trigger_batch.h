#pragma once

#include <map>

#include "txn/sequences/sequence_source.h"

namespace aerolith {

/// Batching state for the queued AFTER triggers of one statement, or for the statements of a pipeline. A trigger that
/// inserts a row typically needs the leader for a sequence value and for the lock on the new key. Both are fetched in
/// growing blocks, of at most one value per event still queued.
struct TriggerBatch {
    /// A block of values reserved from one sequence.
    struct Block {
        std::int64_t last = 0;  ///< the value that was returned last
        std::int64_t increment = 1;
        std::int64_t left = 0;  ///< reserved values that remain after `last`
        std::int64_t used = 0;  ///< values used from this and earlier blocks
    };

    /// The number of queued events that remain for the trigger being fired, including the current one.
    std::int64_t events_left = 0;
    bool is_certain = false;  ///< every event takes a value, so the first block covers all
    std::map<SequenceId, Block> blocks;
};

}  // namespace aerolith
