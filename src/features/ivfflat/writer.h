#pragma once

#include "ddl/bulk/gather_rows.h"

namespace aerolith::ivf {

/// Implements IndexKind::make_writer.
std::unique_ptr<IndexWriter> make_list_writer(const IndexedTable& table,
                                              const IndexDescriptor& index);

/// Receives a row's key without the table prefix, and its indexed value.
using ValueVisitor = std::function<Status(std::string_view row, std::string_view value)>;

/// Returns a consumer that calls `visit` for each row that satisfies the index's predicate and whose value is not NULL.
std::unique_ptr<IndexRowConsumer> make_value_consumer(const IndexedTable& table,
                                                      const IndexDescriptor& index,
                                                      ValueVisitor visit);

}  // namespace aerolith::ivf
