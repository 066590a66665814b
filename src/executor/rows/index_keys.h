#pragma once

#include "common/scoped_value.h"
#include "executor/context.h"
#include "executor/expression/evaluator.h"

namespace aerolith {

struct IndexExpressions;

/// Evaluates the key expressions and predicates of a table's indexes for its rows. Chunks hold the live columns.
class IndexKeys {
  public:
    IndexKeys(RelationPtr table, ExecContext& context)
        : table_(std::move(table)), context_(context) {}

    struct Values {
        bool included = true;  // the predicate holds
        /// True if an expression failed under for_deleted_row() or without_predicate(), where errors are not raised.
        /// `included` is then false.
        bool is_unknown = false;
        std::vector<Value> values;  // of the expression columns, in order
    };
    Result<Values> compute(const IndexDescriptor& index, const Chunk& rows, std::size_t row);
    /// Returns the values of the expression columns for all `rows`. Returns nullopt if compute() must be called for each
    /// row instead: for a partial index, user-defined functions or any error.
    std::optional<std::vector<Vector>> compute_all(const IndexDescriptor& index, const Chunk& rows);
    /// Returns true if compute() no longer needs the session for this index, so that it can run on any thread.
    bool is_parallel_safe(const IndexDescriptor& index);
    /// Returns true if compute() calls no user-defined code for this index, so that calling it early has no effect.
    bool is_pure(const IndexDescriptor& index);
    /// While the returned guard exists, compute() does not check the EXECUTE privilege. Use it only to locate the index
    /// entries of a deleted row, for which PostgreSQL would call no function.
    [[nodiscard]] ScopedValue<bool> for_deleted_row() { return {is_deleted_, true}; }
    /// While the returned guard exists, compute() ignores the predicate, to locate an entry that once satisfied it.
    [[nodiscard]] ScopedValue<bool> without_predicate() { return {ignores_predicate_, true}; }

  private:
    struct Index {
        // Set if the current role may not call one of the index's functions
        std::optional<Error> denial;
        Oid oid = kInvalidOid;
        bool calls_routines = false;
        std::vector<ExprPtr> exprs;
        std::vector<EvaluatorPtr> columns, predicate;
    };
    Result<IndexExpressions> bind(const IndexDescriptor& index, std::optional<Error>& denial) const;
    Result<Index*> prepare(const IndexDescriptor& index);
    Status evaluate(const Index& index, const Chunk& row, Values& out) const;

    RelationPtr table_;
    ExecContext& context_;
    std::vector<std::unique_ptr<Index>> indexes_;
    std::vector<Oid> checked_versions_;  // indexes that check_collation_versions() has passed
    bool is_deleted_ = false, ignores_predicate_ = false;
};

}  // namespace aerolith
