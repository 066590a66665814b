#pragma once

#include "replication/stream/change_stream.h"
#include "txn/transaction_manager.h"

namespace aerolith {

/// The progress of a reader, shared with its slot.
struct ReadProgress {
    Timestamp resolved;
    std::int64_t transactions = 0, bytes = 0;  ///< read since the slot last saved its counters
};

/// Returns a reader of the transactions after `progress->resolved`, from the local store.
Result<std::unique_ptr<ChangeReader>> open_slot_reader(TransactionManager& transactions,
                                                       const SlotState& slot,
                                                       std::shared_ptr<ReadProgress> progress,
                                                       CancelToken& cancel);

}  // namespace aerolith
