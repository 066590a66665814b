#pragma once

#include <functional>

#include "catalog/descriptors.h"
#include "catalog/statistics.h"
#include "txn/transaction.h"

namespace aerolith {

struct IndexSampling {
    std::size_t entries = 0;  ///< the size of the sample
    std::size_t target = 0;   ///< the number of most common values and of histogram buckets
    /// Called after every few thousand entries. An error ends the scan.
    std::function<Status()> pause;
};

/// Computes the statistics of an index's key expressions from a uniform sample of its entries. Evaluates no expression,
/// so it needs no session and no privileges. Returns no statistics for a partial or invalid index, nor for the key
/// columns from the first one that cannot be decoded.
Result<ExpressionStatistics> sample_index(const RelationDescriptor& table,
                                          const IndexDescriptor& index,
                                          const IndexSampling& sampling, const Snapshot& snapshot,
                                          Transaction& transaction);

}  // namespace aerolith
