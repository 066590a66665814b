#pragma once

#include "catalog/spatial/extent.h"
#include "planner/physical/key_bounds.h"

// Finds the conditions and the sort order that a spatial index column supports.
namespace aerolith {

struct SpatialBound {
    std::size_t condition = 0;  ///< the index of the condition in the scan's ConditionList
    SpatialTest test = SpatialTest::kOverlaps;
    /// The value compared with the column; reads no column of the scan
    const Expr* operand = nullptr;
    double selectivity = 1;
    const Expr* radius = nullptr;  ///< see IndexRange::radius
};

/// Returns the most selective condition on `key`, or nullopt if there is none.
std::optional<SpatialBound> spatial_bound(const LogicalScan& scan, const ConditionList& conditions,
                                          const KeyColumn& key);

/// If `order` is the ascending distance of `key` from a shape, returns that shape. Otherwise returns null.
const Expr* distance_origin(const LogicalScan& scan, const OrderKey& order, const KeyColumn& key);

}  // namespace aerolith
