#pragma once

#include "planner/physical/builder.h"

namespace aerolith {

/// Whether an expression can be computed once, before the scan reads its first row.
bool usable_bound(const LogicalScan& scan, const Expr& expr);

/// What an inverted index can do for the conditions; nothing: it serves none.
/// `expressions`: null when it has none.
std::optional<AccessPath> inverted_path(const LogicalScan& scan,
                                        const std::vector<ExprPtr>& conditions,
                                        const IndexDescriptor& index,
                                        const IndexExpressions* expressions,
                                        const Estimator& estimator);

/// The ways through the table's own key, which is the first, and through one index.
std::vector<AccessPath> single_paths(const LogicalScan& scan,
                                     const std::vector<ExprPtr>& conditions,
                                     const Estimator& estimator);

/// Several indexes together: one for each arm of an OR, or for different conditions. Nothing: one
/// alone is as good.
std::optional<AccessPath> bitmap_path(const LogicalScan& scan,
                                      const std::vector<ExprPtr>& conditions,
                                      const Estimator& estimator);

}  // namespace aerolith
