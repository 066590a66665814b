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
};

/// What the writers of one table's indexes share; it outlives them.
struct IndexedTable {
    const TableFormat& format;
    IndexKeys& computed;
    ExecContext& context;
};

/// Keeps the entries that one index has of rows, however many those are. One for each kind.
class IndexWriter {
  public:
    virtual ~IndexWriter() = default;
    /// A row was inserted (no `before`), updated or deleted (no `after`). REQUIRES: it is locked.
    virtual Status change(const IndexedRow* before, const IndexedRow* after) = 0;
    /// Between the two rows are only inserted, and nobody reads the index: entries may wait.
    virtual void begin_load() {}
    virtual Status end_load() { return {}; }
};

std::unique_ptr<IndexWriter> make_index_writer(const IndexedTable& table,
                                               const IndexDescriptor& index);

}  // namespace aerolith
