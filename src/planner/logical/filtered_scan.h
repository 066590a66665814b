#pragma once

#include "planner/logical/operators.h"

// The filters that a table scan evaluates itself. There is usually one. Under row security, push_filters leaves two: a
// barrier with the policies and the plain comparisons, and above it a filter with the other conditions.
namespace aerolith {

/// Returns whether the operator is a filter with LogicalFilter::is_barrier.
inline bool is_barrier_filter(const LogicalOp& op) {
    return op.kind == LogicalKind::kFilter && op.as<LogicalFilter>().is_barrier;
}

/// Returns the operator below a filter and the barriers directly below that, or `op` itself if it is no filter.
const LogicalOp& below_filters(const LogicalOp& op);

/// The conditions of such filters. The plan owns them.
struct FilterConditions {
    std::vector<const Expr*> all = {};  ///< in evaluation order
    /// The number of leading conditions that belong to the barrier; nullopt if there is no barrier.
    std::optional<std::size_t> barrier_size = {};
};

/// Returns the conditions of the filters that below_filters() skips.
FilterConditions filter_conditions(const LogicalOp& op);

/// Returns whether the condition only compares the whole values of `columns`, as PostgreSQL's leakproof operators do.
/// No other condition of a query may select among the rows that a policy hides: the number of rows that an index finds
/// for it would confirm a guess about a part of a value, such as a word or a JSON field.
bool is_plain_comparison(const Expr& condition, const std::set<ColumnId>& columns);

}  // namespace aerolith
