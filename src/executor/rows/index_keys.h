#pragma once

#include "common/scoped_value.h"
#include "executor/context.h"
#include "executor/expression/evaluator.h"

namespace aerolith {

/// Computes what an index with expressions or a predicate holds of a row. Chunks hold the live
/// columns.
class IndexKeys {
  public:
    IndexKeys(RelationPtr table, ExecContext& context)
        : table_(std::move(table)), context_(context) {}

    struct Values {
        bool included = true;  // the predicate holds
        /// The expressions failed where no statement asks for their values. Then `included` is false.
        bool is_unknown = false;
        std::vector<Value> values;  // of the expression columns, in order
    };
    Result<Values> compute(const IndexDescriptor& index, const Chunk& rows, std::size_t row);
    /// Whether compute() needs nothing of the session from now on.
    bool runs_anywhere(const IndexDescriptor& index);
    /// While the result lives, compute() needs no EXECUTE privilege: it only finds the entries of a
    /// deleted row, which takes no call in PostgreSQL.
    [[nodiscard]] ScopedValue<bool> for_deleted_row() { return {is_deleted_, true}; }
    /// While the result lives, compute() ignores the predicate, to find an entry that it allowed once.
    [[nodiscard]] ScopedValue<bool> without_predicate() { return {ignores_predicate_, true}; }

  private:
    struct Index {
        std::optional<Error> denial;  // the current role may not call one of its functions
        Oid oid = kInvalidOid;
        bool calls_routines = false;
        std::vector<ExprPtr> exprs;
        std::vector<EvaluatorPtr> columns, predicate;
    };
    Result<Index*> prepare(const IndexDescriptor& index);
    Status evaluate(const Index& index, const Chunk& row, Values& out) const;

    RelationPtr table_;
    ExecContext& context_;
    std::vector<std::unique_ptr<Index>> indexes_;
    std::vector<Oid> checked_versions_;  // indexes that check_collation_versions() has passed
    bool is_deleted_ = false, ignores_predicate_ = false;
};

}  // namespace aerolith
