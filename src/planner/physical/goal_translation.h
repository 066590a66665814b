#pragma once

#include <set>

#include "planner/physical/path_search.h"

// Rewrites the order and the conditions of a PathGoal in terms of an operator's input.
namespace aerolith {

/// Maps the output columns of an operator to expressions over its input, so that a PathGoal can be pushed down through
/// the operator.
class ColumnSources {
  public:
    /// Starts with no mapped columns. A sort key or condition that reads an unmapped output of `op` cannot be pushed
    /// down.
    ColumnSources(const LogicalOp& op, PathSearch& search);

    /// Maps `output` to `value`, which must outlive the search.
    void add(ColumnId output, const Expr& value) { values_[output] = &value; }
    /// Maps each key that is a plain column to itself, if equal values of its type are always identical.
    void add_plain_columns(const std::vector<ExprPtr>& keys);

    /// Returns the longest prefix of `order` that can be pushed down, rewritten for the input.
    SortOrder translate(const SortOrder& order) const;
    /// Returns the conditions that can be pushed down, rewritten for the input, and appends the others to `kept`.
    ConditionList translate(const ConditionList& conditions, ConditionList& kept) const;

  private:
    /// Returns null if the expression reads an output that is unmapped or whose value fails `is_allowed`.
    /// REQUIRES: no subquery of the expression reads an output.
    const Expr* substitute(const Expr& expr, bool (*is_allowed)(const Expr&)) const;
    /// Returns whether every subquery of the expression is repeatable and reads no output.
    bool has_only_fixed_subqueries(const Expr& expr) const;

    PathSearch& search_;
    // The input expression for each output column; null if unmapped
    std::map<ColumnId, const Expr*> values_;
};

/// Returns whether the condition reveals nothing but its result about the values of `columns`: no
/// part that depends on them can fail or calls a user-defined function.
bool is_leakproof(const Expr& condition, const std::set<ColumnId>& columns);

}  // namespace aerolith
