#pragma once

#include <vector>

#include "catalog/descriptors.h"
#include "planner/logical/operators.h"

/// The keys and constraints of partitions as expressions. In each function, `row` has the columns
/// of any table of the partition hierarchy; they are matched by name. No privilege is needed to
/// read them, and values are compared by the operators of their types, whatever the search path is.
namespace aerolith {

class BindContext;

/// Returns one column or expression of `parent`'s partition key.
Result<ExprPtr> bind_partition_key(BindContext& context, const IndexColumn& key,
                                   const RelationDescriptor& parent,
                                   const std::vector<ScanColumn>& row);

/// Returns a condition that is true for the rows of `parent` within `bound` and false for the
/// others, never NULL. Returns null if all rows are within. No partition needs to have the bound.
Result<ExprPtr> bind_bound_condition(BindContext& context, const PartitionBound& bound,
                                     const RelationDescriptor& parent,
                                     const std::vector<ScanColumn>& row);

/// The same for the bounds of `table` and all its ancestors; null if it is not a partition.
Result<ExprPtr> bind_partition_condition(BindContext& context, const RelationDescriptor& table,
                                         const std::vector<ScanColumn>& row);

}  // namespace aerolith
