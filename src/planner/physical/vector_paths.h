#pragma once

#include "planner/physical/access_path.h"

// Approximate nearest-neighbor searches with hnsw and ivfflat indexes.
namespace aerolith {

/// Returns whether the operator or one of its inputs scans a table that has an index with IndexKind::nearest_path.
bool reads_nearest_index(const LogicalOp& op);

/// Returns a path that provides the order `first` approximately, or nullopt if `first` is not the index's distance from
/// a fixed value. `expressions` is null if the index has none.
std::optional<AccessPath> vector_path(const LogicalScan& scan, const IndexDescriptor& index,
                                      const IndexExpressions* expressions, const OrderKey& first);

}  // namespace aerolith
