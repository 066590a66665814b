#pragma once

#include "ddl/statement_context.h"
#include "executor/vectors/cached_index.h"

namespace aerolith {

/// Validates the column of an hnsw or ivfflat index, and sets its operator class to `name`, which is empty for the
/// default. Fails with 42704 or 42804 if no such class accepts the column, with 22023 if the column has no dimensions
/// or the index's options conflict, and with 54000 if it has too many dimensions.
Status accept_vector_column(IndexColumn& column, const IndexDescriptor& index,
                            std::string_view name);

/// Builds this node's graph of a new vector index, so that the first search need not wait for it. `entries` are those
/// that the transaction is writing, and is empty if they have been committed.
Status build_vector_graph(const RelationDescriptor& table, const IndexDescriptor& index,
                          const CachedIndex::EntrySource& entries, StatementContext& context);

}  // namespace aerolith
