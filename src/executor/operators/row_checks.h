#pragma once

#include "executor/expression/evaluator.h"
#include "planner/physical/plan.h"

namespace aerolith {

/// Returns the error (SQLSTATE 23514) for a row that violates its partition constraint. `rows` has the partition's live
/// columns.
Error outside_partition(const RelationDescriptor& partition, const Chunk& rows, std::size_t row,
                        EvalContext& eval);

/// Checks the rows that a statement writes or modifies against NOT NULL, CHECK and partition constraints, row-level
/// security policies and the check options of views.
class RowChecks {
  public:
    /// If the rows were routed to a partition, `named` holds the checks of the table named in the statement, whose
    /// column order and privileges error details then use. Otherwise `named` is null.
    RowChecks(const PhysicalModify& node, ExecContext& context, const RowChecks* named);

    /// Returns one of `rows`, which have the live columns of `layout`, with its out-of-line values loaded. Pass a null
    /// Loader if the rows have no references to such values.
    using Loader = std::function<Result<Chunk>(const Chunk& rows, std::size_t row,
                                               const RelationDescriptor& layout)>;

    /// Runs the checks of one kind that apply to `operation`, a TriggerDescriptor operation bit. `rows` has the table's
    /// columns.
    Status check(RowCheck::Kind kind, std::uint8_t operation, const Chunk& rows,
                 const Loader& load = nullptr) const;
    /// Returns true if all rows satisfy the table's partition constraint, or if it has none.
    Result<bool> belong(const Chunk& rows) const;
    /// Fails with SQLSTATE 23502 if a NOT NULL column is NULL.
    Status check_nulls(const Chunk& rows, const Loader& load) const;

  private:
    Error failure(const RowCheck& check) const;
    /// If `condition` calls jsonb_matches_schema(), adds the document's schema violations as a hint.
    Error with_violations(Error error, const Expr& condition, const Chunk& rows,
                          std::size_t row) const;
    /// Adds a detail with the columns of the row that the user may read or has supplied.
    Error with_row(Error error, const Chunk& rows, std::size_t row, const Loader& load) const;
    /// Implements with_row() for `rows` that have the live columns of `table`, the table named in the statement.
    Error with_row_of(const RelationDescriptor& table, Error error, const Chunk& rows,
                      std::size_t row) const;

    const PhysicalModify& modify_;
    ExecContext& context_;
    const RowChecks* const named_;
    std::vector<EvaluatorPtr> conditions_;
};

}  // namespace aerolith
