#pragma once

#include "executor/keys/key_table.h"
#include "executor/operator.h"
#include "executor/spill/key_set.h"
#include "executor/spill/row_spool.h"
#include "planner/physical/plan.h"

namespace aerolith {

/// Evaluates `x IN (SELECT ...)` and `(x, y) IN (SELECT ...)` with a hash set of the subquery's keys, which spills to
/// disk if it does not fit in memory.
class HashedSubquery {
  public:
    HashedSubquery(const PhysicalSubquery& subquery, ExecContext& context);

    /// Runs the subquery and builds the set, replacing any earlier one.
    Status build(Operator& subquery);
    /// Returns true or false for each row, or NULL if a NULL on either side makes the result unknown.
    Result<Vector> evaluate(const Chunk& chunk);

  private:
    /// For each key column, whether it is in the set.
    using Columns = std::vector<bool>;
    /// The subquery's keys that have NULL in the same columns.
    struct NullPattern {
        /// The keys. Kept only if there are several key columns, to build further `sets`.
        std::unique_ptr<RowSpool> keys;
        /// The keys projected to subsets of their non-null columns, built when an outer row first needs them.
        std::map<Columns, std::unique_ptr<KeySet>> sets;
    };

    Status add(const Chunk& rows);
    KeyBatch encode(const Chunk& keys, const Columns& columns) const;
    Result<KeySet*> set_of(NullPattern& pattern, const Columns& columns);
    /// Returns the memory limit for one more set or spool: the nth gets an nth of the hash memory.
    std::size_t next_memory_share();

    const std::vector<SubqueryKey>& keys_;
    ExecContext& context_;
    std::vector<EvaluatorPtr> outer_, inner_;
    std::map<Columns, NullPattern> patterns_;  // by the non-null columns
    std::size_t memory_shares_ = 0;
};

}  // namespace aerolith
