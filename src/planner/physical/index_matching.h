#pragma once

#include "planner/physical/builder.h"

namespace aerolith {

/// Whether an expression can be computed once, before the scan reads its first row.
bool usable_bound(const LogicalScan& scan, const Expr& expr);

/// What an inverted index can do for the conditions; nothing: it would name all rows.
/// `expressions`: null when it has none.
std::optional<AccessPath> inverted_path(const LogicalScan& scan,
                                        const std::vector<ExprPtr>& conditions,
                                        const IndexDescriptor& index,
                                        const IndexExpressions* expressions,
                                        const Estimator& estimator);

}  // namespace aerolith
