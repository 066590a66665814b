#pragma once

#include "executor/context.h"
#include "executor/overflow/stored_pieces.h"
#include "executor/overflow/unread_values.h"
#include "executor/rows/index_writer.h"

namespace aerolith {

/// Writes and erases the out-of-line values of a table's rows. An unchanged value is not written again, and for a
/// changed jsonb document only the pieces that differ are written. Chunks hold the live (not dropped) columns.
/// REQUIRES: the rows are locked.
class OverflowWriter {
  public:
    OverflowWriter(const TableFormat& format, ExecContext& context)
        : format_(format), context_(context) {}

    /// Declares the columns in which updated and erased rows hold references to out-of-line values instead of the
    /// values. `unread` must outlive the writer.
    void expect(const UnreadValues& unread) { unread_ = &unread; }
    const UnreadValues* unread() const { return unread_; }

    /// Like TableFormat::encode_row(), but stores large values out of line. `before` is the stored
    /// row that `after` replaces, or null. With `is_encoded`, `out` already has the row with all values inline.
    Status encode_row(const IndexedRow* before, const IndexedRow& after, std::string& out,
                      bool is_encoded = false);
    /// Erases the out-of-line values of a row. Call it before the row itself is erased.
    Status erase(const IndexedRow& row);

  private:
    /// The references to out-of-line values in a stored row, by attnum, and a snapshot in which those values are
    /// visible.
    struct OldValues {
        std::map<std::int16_t, ValueReference> references;
        Snapshot snapshot;
    };
    Result<OldValues> old_values(const IndexedRow* row);
    /// Stores `value` out of line if necessary and returns its reference, or `nullopt` if the value stays inline.
    /// Removes the column from `old` if the old value's keys are still in use. `inline_bytes` is the size of
    /// the large values that the row already has inline.
    Result<std::optional<ValueReference>> place(const TableFormat::LargeColumn& column,
                                                std::string_view value, const IndexedRow* before,
                                                OldValues& old, std::size_t inline_bytes);
    Result<Compression> compression_of(const ColumnDescriptor& column);
    Status write_chunks(std::string_view value, ValueReference& reference);
    /// Replaces the stored pieces of the jsonb document `old` with `pieces`. `old` has no pieces if its `top` is empty.
    Status replace_pieces(const ValueReference& old, const Snapshot& snapshot,
                          const DocumentPieces& pieces);
    Status erase_all(const OldValues& old);

    const TableFormat& format_;
    ExecContext& context_;
    const UnreadValues* unread_ = nullptr;
    RowBuffer row_;
    std::string frame_;
};

}  // namespace aerolith
