#pragma once

#include "executor/context.h"
#include "executor/overflow/stored_pieces.h"
#include "executor/rows/index_writer.h"

namespace aerolith {

/// Keeps the pieces of a table's large documents: of one that changes, only those that differ are
/// written. Chunks hold the live columns. REQUIRES: the rows are locked.
class OverflowWriter {
  public:
    OverflowWriter(const TableFormat& format, ExecContext& context)
        : format_(format), context_(context) {}

    /// As TableFormat::encode_row(), with roots for large documents. `before`: the row that it
    /// replaces, and that is still stored; null: none.
    Status encode_row(const IndexedRow* before, const IndexedRow& after, std::string& out);
    /// Before the row is erased.
    Status erase(const IndexedRow& row);

  private:
    /// By the number of their column.
    struct OldRoots {
        std::map<std::int16_t, DocumentRoot> roots;
        Snapshot snapshot;
    };
    Result<OldRoots> old_roots(const IndexedRow* row);
    bool may_have_roots(const IndexedRow& row) const;
    /// One document in place of another; either may have no pieces.
    Status replace(const DocumentRoot& old, const Snapshot& snapshot, DocumentPieces pieces);
    Status erase_all(const OldRoots& old);

    const TableFormat& format_;
    ExecContext& context_;
    RowBuffer row_;
};

}  // namespace aerolith
