#pragma once

#include "executor/operators/distance_scan.h"
#include "planner/physical/access_path.h"

// ORDER BY document <@> query with a bm25 index.
namespace aerolith {

/// Implements IndexKind::distance_path.
std::optional<AccessPath> bm25_path(const LogicalScan& scan, const IndexDescriptor& index,
                                    const IndexExpressions* expressions, const OrderKey& first);

/// Implements IndexKind::distance_search.
Result<std::unique_ptr<DistanceSearch>> open_bm25_search(const PhysicalScan& node,
                                                         const Value& origin, ExecContext& context);

}  // namespace aerolith
