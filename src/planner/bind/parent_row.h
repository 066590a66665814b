#pragma once

#include "catalog/catalog.h"
#include "planner/logical/expr.h"

// The implicit cast from the row type of a child table or partition to that of an ancestor.
namespace aerolith {

/// Returns whether both are row types of tables and the first table inherits from the second, or the first is
/// a typed table of the second.
bool is_row_of_descendant(Oid type, Oid ancestor_type, const Catalog& catalog);

/// Converts `row` to the row type of an ancestor table, matching columns by name.
/// Fails with 42804 if a column is missing or has another type, which is possible once the types are unrelated.
Result<ExprPtr> as_row_of_ancestor(ExprPtr row, Oid ancestor_type);

}  // namespace aerolith
