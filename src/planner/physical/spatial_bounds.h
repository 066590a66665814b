#pragma once

#include "planner/cost/estimate.h"
#include "planner/logical/spatial_calls.h"
#include "planner/physical/key_bounds.h"

// Finds the conditions and the sort order that a spatial index column supports.
namespace aerolith {

/// A match whose operand and radius read no column of the scan.
struct SpatialBound : SpatialMatch {
    std::size_t condition = 0;  ///< the index of the condition in the scan's ConditionList
    double selectivity = 1;
};

/// Returns the most selective condition on `key`, or nullopt if there is none.
std::optional<SpatialBound> spatial_bound(const LogicalScan& scan, const ConditionList& conditions,
                                          const KeyColumn& key, const Estimator& estimator);

/// If `order` is the ascending distance of `key` from a shape, returns that shape. Otherwise returns null.
const Expr* distance_origin(const LogicalScan& scan, const OrderKey& order, const KeyColumn& key);

}  // namespace aerolith
