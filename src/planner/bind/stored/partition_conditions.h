#pragma once

#include <vector>

#include "catalog/descriptors.h"
#include "planner/logical/operators.h"

// Builds partition keys and partition constraints as expressions. In each function, `row` may hold the columns of any
// table in the partition hierarchy; they are matched by name. Reading them needs no privilege, and values are compared
// with the operators of their types regardless of the search path.
namespace aerolith {

class BindContext;

/// Returns one column or expression of `parent`'s partition key.
Result<ExprPtr> bind_partition_key(BindContext& context, const IndexColumn& key,
                                   const RelationDescriptor& parent,
                                   const std::vector<ScanColumn>& row);

/// Returns a condition that is true for the rows of `parent` within `bound` and false for the others, never NULL.
/// Returns null if `bound` covers all rows. `bound` need not belong to an existing partition.
Result<ExprPtr> bind_bound_condition(BindContext& context, const PartitionBound& bound,
                                     const RelationDescriptor& parent,
                                     const std::vector<ScanColumn>& row);

/// Returns the partition constraint of `table`: the AND of its own partition bound and those of all its ancestors.
/// Returns null if it is not a partition.
Result<ExprPtr> bind_partition_condition(BindContext& context, const RelationDescriptor& table,
                                         const std::vector<ScanColumn>& row);

}  // namespace aerolith
