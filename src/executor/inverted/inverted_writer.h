#pragma once

#include "executor/rows/index_writer.h"

namespace aerolith {

/// Returns a writer that maintains an inverted (GIN) index. Changed terms go to the index's tail (one key per posting),
/// and new rows may go to its pending list. A bulk load larger than gin_pending_list_limit is written as a compressed
/// sorted run. Takes no locks: the row lock orders the changes to a row's postings.
std::unique_ptr<IndexWriter> make_inverted_writer(const IndexedTable& table,
                                                  const IndexDescriptor& index);

}  // namespace aerolith
