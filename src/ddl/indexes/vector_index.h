#pragma once

#include "catalog/index_kind.h"
#include "ddl/statement_context.h"

namespace aerolith {

/// Validates the column of an hnsw or ivfflat index, and sets its operator class to `name`, which is empty for the
/// default. Fails with 42704 or 42804 if no such class accepts the column, with 22023 if the column has no dimensions
/// or the index's options conflict, and with 54000 if it has too many dimensions.
Status accept_vector_column(IndexColumn& column, const IndexDescriptor& index,
                            std::string_view name, StatementContext& context);

/// Builds this node's graph of a new hnsw index, so that the first search need not wait for it.
Status build_vector_graph(const RelationDescriptor& table, const IndexDescriptor& index,
                          const IndexEntrySource& entries, StatementContext& context);

}  // namespace aerolith
