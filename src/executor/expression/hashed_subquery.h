#pragma once

#include "executor/operators/key_table.h"
#include "executor/operators/operator.h"
#include "executor/spill/key_set.h"
#include "planner/physical/plan.h"

namespace aerolith {

/// Evaluates `x IN (SELECT ...)` with a hash set of the subquery's values, which spills to disk if it does not fit in
/// memory.
class HashedSubquery {
  public:
    HashedSubquery(const PhysicalSubquery& subquery, ExecContext& context);

    /// Runs the subquery and builds the set, replacing any earlier one.
    Status build(Operator& subquery);
    /// Returns true or false for each row, or NULL if a NULL on either side makes the result unknown.
    Result<Vector> evaluate(const Chunk& chunk);

  private:
    struct Build;
    EvaluatorPtr outer_;
    KeyEncoder encoder_;
    ExecContext& context_;
    std::unique_ptr<KeySet> values_;
    bool has_null_ = false;
};

}  // namespace aerolith
