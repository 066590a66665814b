#pragma once

#include "executor/rows/table_format.h"
#include "txn/transaction.h"

namespace aerolith {

/// Checks whether a key that a row is about to take is unique. A free key is locked FOR UPDATE, so that a second
/// inserter waits. A taken key is left unlocked, so that a failed insert blocks no other transaction. The check waits
/// for transactions that are writing the existing row, but not for those that hold only a share lock on it.
class UniqueKeyChecker {
  public:
    UniqueKeyChecker(const TableFormat& format, Transaction& transaction)
        : format_(format), transaction_(transaction) {}

    /// Returns true if a live row has this storage key.
    Result<bool> row_taken(std::string_view key);
    /// Returns true if a live row has this unique index key, and stores that row's storage key in `row_key`.
    Result<bool> entry_taken(const std::string& entry_key, std::string& row_key);
    /// Like row_taken() and entry_taken(), for a caller that reports a taken key as a unique violation. They fail with
    /// 40001 instead if a SERIALIZABLE transaction has seen that the key was free.
    Result<bool> is_duplicate_row(std::string_view key);
    Result<bool> is_duplicate_entry(const std::string& entry_key);

  private:
    Result<bool> exists(std::string_view key);

    const TableFormat& format_;
    Transaction& transaction_;
    RowBuffer buffer_;
};

/// Like Transaction::lock_ahead(), for `locks` that were chosen on the assumption that the keys `absent` do not exist.
/// The reply can reveal that one of them does. Keeping its lock could deadlock with a writer of that row, so this then
/// releases the locks and fails with 40001.
Result<std::size_t> lock_while_absent(std::span<const Transaction::RowToLock> locks,
                                      std::span<const std::string_view> absent,
                                      Transaction& transaction);

}  // namespace aerolith
