#pragma once

#include "executor/context.h"
#include "executor/rows/table_format.h"

namespace aerolith {

/// Returns true if the transaction may have written a key of `table` that its REPEATABLE READ or SERIALIZABLE snapshot
/// still shows on a row that another transaction has deleted. The new key then hides the old one, independently in each
/// index.
inline bool may_have_reused_keys(const RelationDescriptor& table, const ExecContext& context) {
    return context.transaction.fixed_snapshot() &&
           context.transaction.has_written_in(KeySpan::of_prefix(index_prefix(table.storage)));
}

/// Maps the entries of an ordered index to row keys, so that an index scan finds the same rows as a table scan. Each
/// entry yields one row, except where keys were reused (see may_have_reused_keys()).
class EntryRows {
  public:
    EntryRows(const TableFormat& format, ExecContext& context)
        : format_(format),
          transaction_(context.transaction),
          snapshot_(context.snapshot),
          is_one_each_(!may_have_reused_keys(format.table(), context)) {}

    /// Appends the storage keys of the entry's rows to `rows`.
    Status append(std::string_view entry, std::string_view value, std::vector<std::string>& rows) {
        std::string row = TRY(format_.row_key_of(entry, value));
        if (!is_one_each_ && is_written(entry))
            TRY(append_hidden(entry, row, rows));
        else if (!is_one_each_ && is_written(row) && TRY(is_replaced(entry, row)))
            return {};
        rows.push_back(std::move(row));
        return {};
    }

  private:
    bool is_written(std::string_view key) const {
        return transaction_.has_written_in(KeySpan::of_key(key));
    }
    Snapshot without_own_writes() const { return {snapshot_.timestamp, 0}; }

    /// Appends the key of the row that had the unique index key `entry` before this transaction reused it.
    Status append_hidden(std::string_view entry, std::string_view row,
                         std::vector<std::string>& rows) {
        if (!TRY(transaction_.get(without_own_writes(), entry, old_))) return {};
        std::string hidden = TRY(format_.row_key_of(entry, old_.view()));
        if (hidden != row && !is_written(hidden)) rows.push_back(std::move(hidden));
        return {};
    }

    /// Returns true if the entry belongs to an earlier row with the same row key.
    Result<bool> is_replaced(std::string_view entry, std::string_view row) {
        if (!TRY(transaction_.changed_since(snapshot_, entry))) return false;
        return !TRY(transaction_.get(snapshot_, row, new_)) ||
               !TRY(transaction_.get(without_own_writes(), row, old_)) ||
               new_.view() != old_.view();
    }

    const TableFormat& format_;
    Transaction& transaction_;
    const Snapshot& snapshot_;
    const bool is_one_each_;
    RowBuffer old_, new_;
};

}  // namespace aerolith
