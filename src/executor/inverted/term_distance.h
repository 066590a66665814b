#pragma once

#include "executor/operators/distance_scan.h"

namespace aerolith {

/// Implements IndexKind::distance_search for OperatorClass::term_distances. It counts for each row how many terms of
/// `origin` it has, and returns the rows with the most.
Result<std::unique_ptr<DistanceSearch>> open_term_distance_search(const PhysicalScan& node,
                                                                  const Value& origin,
                                                                  ExecContext& context);

}  // namespace aerolith
