#pragma once

#include "executor/context.h"
#include "planner/nodes/modify.h"

namespace aerolith {

/// A row lock that a statement will take.
struct ExpectedLock {
    /// The state in which the key must be, or else the statement takes other locks.
    enum class Row : std::uint8_t { kPresent, kAbsent };
    std::string key;
    RowLockMode mode;
    Row row;
};

/// Returns whether each run of the INSERT makes the same calls of volatile functions.
bool has_fixed_calls(const PhysicalInsert& insert);
/// Returns whether the keys of the INSERT may be locked before it runs.
bool may_lock_ahead(const PhysicalInsert& insert);
/// Returns whether add_expected_locks() can predict the locks for which the INSERT might wait.
bool has_predictable_locks(const PhysicalInsert& insert);
/// Appends the locks of an INSERT of one row, with the parameters of `context`, except those on keys that a volatile
/// function supplies. Locks the referenced tables. Returns false if some lock is not known.
/// REQUIRES: has_predictable_locks().
Result<bool> add_expected_locks(const PhysicalInsert& insert, ExecContext& context,
                                std::vector<ExpectedLock>& locks);
/// Takes the locks in one request, without waiting. Returns whether it has all, and each row is in the expected state.
/// Otherwise the caller must roll back to an earlier savepoint.
Result<bool> take_expected_locks(std::span<const ExpectedLock> locks, Transaction& transaction);

}  // namespace aerolith
