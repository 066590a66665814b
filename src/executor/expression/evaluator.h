#pragma once

#include <memory>
#include <span>

#include "executor/context.h"
#include "executor/expression/batch_sizer.h"
#include "planner/logical/expr.h"

namespace aerolith {

/// The executable form of a bound expression, evaluated one chunk at a time. Owned by one operator. Returned vectors
/// stay valid as long as the caller holds them.
class Evaluator {
  public:
    virtual ~Evaluator() = default;
    /// Returns one value per row of `chunk`. The result may be a constant vector if all values are equal.
    virtual Result<Vector> evaluate(const Chunk& chunk) = 0;
};

using EvaluatorPtr = std::unique_ptr<Evaluator>;

/// Compiles an expression. `expr` and `context` must outlive the result.
EvaluatorPtr make_evaluator(const Expr& expr, ExecContext& context);
std::vector<EvaluatorPtr> make_evaluators(const std::vector<ExprPtr>& exprs, ExecContext& context);
std::vector<EvaluatorPtr> make_evaluators(const std::vector<SortKey>& keys, ExecContext& context);

/// Returns the result of each evaluator for `chunk`. Stops at the first error.
Result<std::vector<Vector>> evaluate_all(std::span<const EvaluatorPtr> evaluators,
                                         const Chunk& chunk);

/// Evaluates an expression that references no input columns.
Result<Value> evaluate_scalar(const Expr& expr, ExecContext& context);

/// Returns whether the expression reads nothing of its input chunk. It can still be volatile.
bool is_same_for_all_rows(const Expr& expr);

/// Evaluates a condition that reads no input columns before any row is read, and returns true if it rejects every row.
/// Returns false if the evaluation fails, because the filter itself raises that error if a row reaches it.
bool is_known_false(const Expr& condition, ExecContext& context);

/// Returns whether `exprs` contain no subquery and no user-defined function. If they are not volatile either, an
/// operator bisects its chunk after a data exception, so that the rows before the failing one reach the client.
bool can_reevaluate(const std::vector<ExprPtr>& exprs);

/// A conjunction of filter conditions.
class Predicate {
  public:
    Predicate(const std::vector<ExprPtr>& conditions, ExecContext& context);
    bool empty() const { return conditions_.empty(); }
    bool is_volatile() const { return pace_.is_volatile(); }
    /// Returns true if a row may be tested only after the side effects of the preceding rows have happened.
    bool is_row_at_a_time() const { return pace_.is_row_at_a_time(); }
    /// Removes the rows that fail a condition. Each condition is evaluated only for rows that passed the earlier ones.
    Status filter(Chunk& chunk) const;
    /// Pushes the rows that meet all conditions to `target`. Volatile conditions are not evaluated for rows beyond
    /// those that `target` needs. Returns false if `target` needs no more rows.
    Result<bool> push(Chunk& chunk, PushTarget& target) const;
    /// Returns the positions of the rows that meet all conditions.
    Result<SelectionPtr> matching(const Chunk& chunk) const;
    /// Returns the positions of the rows that meet the condition with the given index.
    Result<SelectionPtr> matching_one(std::size_t condition, const Chunk& chunk) const;

  private:
    std::vector<EvaluatorPtr> conditions_;
    BatchSizer pace_;
    bool can_reevaluate_;
};

/// Returns a chunk with one row and no columns, the input for evaluating constant expressions.
const Chunk& single_row();

}  // namespace aerolith
