#pragma once

#include "executor/context.h"
#include "executor/rows/table_format.h"

namespace aerolith {

/// Whether the transaction may have written keys of the table anew that its lasting snapshot still
/// shows on rows which others have deleted. Its own keys hide the old ones, in each index by itself.
inline bool may_have_reused_keys(const RelationDescriptor& table, const ExecContext& context) {
    return context.transaction.fixed_snapshot() &&
           context.transaction.has_written_in(KeySpan::of_prefix(index_prefix(table.storage)));
}

/// The rows that entries of an ordered index stand for, so that it finds what a scan of the table
/// does: one each, but where keys were reused.
class EntryRows {
  public:
    EntryRows(const TableFormat& format, ExecContext& context)
        : format_(format),
          transaction_(context.transaction),
          snapshot_(context.snapshot),
          is_one_each_(!may_have_reused_keys(format.table(), context)) {}

    /// Their storage keys.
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

    /// The row that had this unique key before.
    Status append_hidden(std::string_view entry, std::string_view row,
                         std::vector<std::string>& rows) {
        if (!TRY(transaction_.get(without_own_writes(), entry, old_))) return {};
        std::string hidden = TRY(format_.row_key_of(entry, old_.view()));
        if (hidden != row && !is_written(hidden)) rows.push_back(std::move(hidden));
        return {};
    }

    /// Whether the entry is of the row that had this row's key before.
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
