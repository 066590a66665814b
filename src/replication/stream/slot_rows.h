#pragma once

#include "replication/stream/change_stream.h"
#include "txn/journal/journals.h"
#include "txn/transaction_manager.h"

// Reads and writes the rows of slots; see txn/cleanup/slot_holds.h.
namespace aerolith {

/// Returns error 42704.
Error no_such_slot(std::string_view name);
/// Fails with 55000 if the slot has been invalidated.
Status check_slot_valid(const SlotState& slot);

/// Returns the status of a slot that retains changes of this size, without its active process.
SlotStatus status_of(SlotState slot, const JournalSize& retained);
/// Like status_of(), after measuring the changes in all groups.
Result<SlotStatus> measure_slot(TransactionManager& transactions, SlotState slot,
                                CancelToken& cancel);

/// Returns all slots in the local store, in name order.
Result<std::vector<SlotState>> read_slots(MvccStore& store);
/// Returns a slot from the local store. Fails with 42704 if it does not exist.
Result<SlotState> read_slot(MvccStore& store, std::string_view name);
/// Locks the row of a slot until the transaction ends, and returns its latest version.
Result<std::optional<SlotState>> lock_slot_row(Transaction& transaction, std::string_view name);

/// Applies `update` in a new transaction of `session`, and returns the committed state.
Result<std::optional<SlotState>> update_slot(TransactionManager& transactions, SessionSlot& session,
                                             std::string_view name, const SlotUpdate& update);

}  // namespace aerolith
