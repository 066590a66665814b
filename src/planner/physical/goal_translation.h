#pragma once

#include <set>

#include "planner/physical/path_search.h"

/// Rewrites the order and the conditions of a goal in terms of an operator's input.
namespace aerolith {

/// The output columns of an operator that a goal can be passed through, each with its value over
/// the operator's input.
class ColumnSources {
  public:
    /// A goal that reads another output of `op` than those added later cannot be passed on.
    ColumnSources(const LogicalOp& op, PathSearch& search);

    /// `value` must outlive the search.
    void add(ColumnId output, const Expr& value) { values_[output] = &value; }
    /// Adds the keys that are plain columns, if a condition cannot tell their equal values apart.
    void add_plain_columns(const std::vector<ExprPtr>& keys);

    /// Returns the longest prefix of the order that can be passed on, rewritten.
    SortOrder translate(const SortOrder& order) const;
    /// Returns the conditions that can be passed on, rewritten, and appends the others to `kept`.
    ConditionList translate(const ConditionList& conditions, ConditionList& kept) const;

  private:
    /// Returns null if the expression reads an output without a value that `is_allowed`.
    const Expr* substitute(const Expr& expr, bool (*is_allowed)(const Expr&)) const;

    PathSearch& search_;
    std::map<ColumnId, const Expr*> values_;  // null for the outputs that were not added
};

/// Returns whether the expression reads one of the columns.
bool reads_any_of(const Expr& expr, const std::set<ColumnId>& columns);

/// Returns whether evaluating the expression twice in a statement gives the same value and has no
/// effect.
bool is_repeatable(const Expr& expr);

/// Returns whether the condition reveals nothing but its result about the values of `columns`: no
/// part that depends on them can fail or calls a user-defined function.
bool is_leakproof(const Expr& condition, const std::set<ColumnId>& columns);

}  // namespace aerolith
