#pragma once

#include "executor/statements/statement_context.h"

namespace aerolith {

/// Compares a valid inverted index with the rows of its table, as they are now; others go on writing.
/// XX002: it lacks a term of a row, or has one that readers would believe and the row has not.
/// REQUIRES: the table is locked, and its descriptor is the newest.
Status check_inverted(const RelationPtr& table, const IndexDescriptor& index,
                      StatementContext& context);

}  // namespace aerolith
