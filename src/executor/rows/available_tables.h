#pragma once

#include "common/scoped_value.h"
#include "txn/session_slot.h"
#include "txn/transaction.h"

namespace aerolith {

/// Locks the tables and returns true, unless that would wait for another transaction. It may then have locked some.
inline Result<bool> lock_available_tables(std::span<const Transaction::RelationToLock> tables,
                                          Transaction& transaction) {
    // Unlike NOWAIT, this request covers all tables, and obtains a table lease.
    const ScopedValue timeout(transaction.session().locks().lock_timeout,
                              std::chrono::milliseconds(1));
    Status locked = transaction.hold_relations(tables);
    if (!locked.ok() && locked.error().state() == SqlState::kLockNotAvailable) return false;
    TRY(std::move(locked));
    return true;
}

}  // namespace aerolith
