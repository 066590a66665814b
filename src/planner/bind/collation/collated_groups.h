#pragma once

#include "planner/bind/collation/keys.h"
#include "planner/logical/operators.h"

// Rewrites the operators that return one row for a group of equal rows. Under a nondeterministic collation they must
// compare keys but return strings. The operator that replaces `plan` has the same output columns.
namespace aerolith {

class BindContext;

/// Rewrites a LogicalAggregate. `groups` has the collation of each grouping expression.
Status collate_groups(LogicalPtr& plan, std::span<const DerivedCollation> groups,
                      const CollationKeys& keys, BindContext& context);

/// Rewrites a LogicalSetOperation other than UNION ALL. `columns` has the collation of each output column.
Status collate_set_operation(LogicalPtr& plan, std::span<const DerivedCollation> columns,
                             const CollationKeys& keys, BindContext& context);

}  // namespace aerolith
