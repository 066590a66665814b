#pragma once

#include <memory>

#include "executor/rows/index_keys.h"
#include "executor/rows/table_format.h"

namespace aerolith {

/// One of the rows of a chunk that holds a table's live columns, and its storage key.
struct IndexedRow {
    const Chunk& rows;
    std::size_t row;
    std::string_view key;
    bool has_free_keys = false;  ///< its unique entries are locked, and no other row has them
};

/// State shared by the index writers of one table. The referenced objects must outlive the writers.
struct IndexedTable {
    const TableFormat& format;
    IndexKeys& computed;
    ExecContext& context;
};

/// Maintains the entries of one index as rows change.
class IndexWriter {
  public:
    virtual ~IndexWriter() = default;
    /// Updates the index for an inserted (`before` is null), updated or deleted (`after` is null) row. REQUIRES: the
    /// row is locked.
    virtual Status change(const IndexedRow* before, const IndexedRow* after) = 0;
    /// Starts a bulk load. Until end_load(), rows are only inserted and the index is not read, so entries may be
    /// buffered.
    virtual void begin_load() {}
    virtual Status end_load() { return {}; }
};

/// Returns the writer of the index's IndexKind.
std::unique_ptr<IndexWriter> make_index_writer(const IndexedTable& table,
                                               const IndexDescriptor& index);

}  // namespace aerolith
