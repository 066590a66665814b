#pragma once

#include "ddl/statement_context.h"

namespace aerolith {

/// Verifies a valid inverted index against the current rows of its table, without blocking writers. Fails with XX002 if
/// the index lacks a term of a row, or has a stale term that readers would trust without a recheck. REQUIRES: the table
/// is locked and `table` is its latest descriptor.
Status check_inverted(const RelationPtr& table, const IndexDescriptor& index,
                      StatementContext& context);

}  // namespace aerolith
