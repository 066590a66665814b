#pragma once

#include "txn/sequences/sequence_source.h"

namespace aerolith {

class MvccStore;

/// Returns the sequence's state in this node's replica, or its initial state if it has never been used. Values are logged
/// before they are handed out, so the state can be ahead of the last value. Thread-safe.
Result<SequenceState> logged_sequence_state(MvccStore& store, SequenceId id,
                                            const SequenceOptions& options);

}  // namespace aerolith
