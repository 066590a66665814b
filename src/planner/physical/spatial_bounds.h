#pragma once

#include "catalog/spatial/extent.h"
#include "planner/physical/key_bounds.h"

/// Finds the conditions and the order that a spatial column of an index serves.
namespace aerolith {

struct SpatialBound {
    std::size_t condition = 0;  ///< its position in the list
    SpatialTest test = SpatialTest::kOverlaps;
    const Expr* operand = nullptr;  ///< reads no column of the scan
    double selectivity = 1;
};

/// Returns the most selective condition on `key`, or nullopt if there is none.
std::optional<SpatialBound> spatial_bound(const LogicalScan& scan, const ConditionList& conditions,
                                          const KeyColumn& key);

/// Returns the point if `order` is the ascending distance of `key` from one, and otherwise null.
const Expr* distance_origin(const LogicalScan& scan, const OrderKey& order, const KeyColumn& key);

}  // namespace aerolith
