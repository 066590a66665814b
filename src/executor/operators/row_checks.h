#pragma once

#include "executor/expression/evaluator.h"
#include "planner/physical/plan.h"

namespace aerolith {

/// 23514. `rows`: the live columns of the partition.
Error outside_partition(const RelationDescriptor& partition, const Chunk& rows, std::size_t row,
                        EvalContext& eval);

/// What rows have to meet that a statement writes or changes: NOT NULL, CHECK, policies of row-level
/// security, check options of views.
class RowChecks {
  public:
    /// `named`: of the table that the statement names, if its rows are routed here: errors show a row
    /// as that has it, and by the privileges on that.
    RowChecks(const PhysicalModify& node, ExecContext& context, const RowChecks* named);

    /// Returns one of the rows, which have the live columns of `layout`, with its large values. Null
    /// if the rows have no references.
    using Loader = std::function<Result<Chunk>(const Chunk& rows, std::size_t row,
                                               const RelationDescriptor& layout)>;

    /// Those of one kind, for one of TriggerDescriptor's operations. `rows`: the table's columns.
    Status check(RowCheck::Kind kind, std::uint8_t operation, const Chunk& rows,
                 const Loader& load = nullptr) const;
    /// Whether all belong in the table, if that is a partition.
    Result<bool> belong(const Chunk& rows) const;
    Status check_nulls(const Chunk& rows, const Loader& load) const;

  private:
    Error failure(const RowCheck& check) const;
    /// Where a document is not as jsonb_matches_schema() in the condition asks, as a hint.
    Error with_violations(Error error, const Expr& condition, const Chunk& rows,
                          std::size_t row) const;
    /// With what the user may see of the row, or has written there.
    Error with_row(Error error, const Chunk& rows, std::size_t row, const Loader& load) const;

    const PhysicalModify& modify_;
    ExecContext& context_;
    const RowChecks* const named_;
    std::vector<EvaluatorPtr> conditions_;
};

}  // namespace aerolith
