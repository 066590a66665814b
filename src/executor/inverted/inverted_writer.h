#pragma once

#include "executor/rows/index_writer.h"

namespace aerolith {

/// Writes the terms that differ to the tail; a load of more than gin_pending_list_limit becomes a
/// run. It locks nothing: the row's lock orders the changes of its postings.
std::unique_ptr<IndexWriter> make_inverted_writer(const IndexedTable& table,
                                                  const IndexDescriptor& index);

}  // namespace aerolith
