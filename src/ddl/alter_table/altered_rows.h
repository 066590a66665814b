#pragma once

#include <map>

#include "ddl/statement_context.h"
#include "executor/expression/evaluator.h"
#include "planner/bind/expr_place.h"

namespace aerolith {

/// The expression that computes a column's new value from the old row.
struct NewValue {
    ExprPtr value;
    bool is_old = false;  ///< true if the value is unchanged and only its type is wider
};
using NewValues = std::map<std::int16_t, NewValue>;  ///< keyed by column number

/// Converts the rows of a table to its altered definition and validates them. Skips constraints that the old definition
/// already enforced on the same values.
class AlteredRows {
  public:
    /// Creates a converter from the table definition `before` to `after`. `values` must have an entry for every new or
    /// retyped column.
    static Result<std::unique_ptr<AlteredRows>> make(const RelationPtr& before,
                                                     const RelationPtr& after,
                                                     const NewValues& values,
                                                     StatementContext& context);
    /// Converts rows with the live (not dropped) columns of the old definition to rows with those of the new
    /// definition.
    Result<Chunk> convert(const Chunk& rows) const;
    bool has_checks() const { return !required_.empty() || !checks_.empty(); }
    /// Validates converted rows. Fails for the first invalid row with 23502 (NOT NULL) or 23514 (CHECK).
    Status check(const Chunk& rows) const;

  private:
    AlteredRows(const RelationPtr& after, StatementContext& context)
        : after_(after), context_(context), exec_(context.make_exec_context()) {}

    EvaluatorPtr evaluator(ExprPtr bound, const RelationDescriptor& table);
    /// Returns an evaluator for a stored expression of the new definition, over converted rows.
    Result<EvaluatorPtr> stored_evaluator(const BoundTree& tree,
                                          std::optional<Type> type = std::nullopt);
    Status add_generated(const RelationDescriptor& before);
    Status add_checks(const RelationDescriptor& before, const NewValues& values);
    /// Discloses the values that the conversion and the checks pass on.
    Status expose(const RelationPtr& before, const NewValues& values);
    Error null_in(std::int16_t column) const;
    Error violation_of(const ConstraintDescriptor& constraint) const;

    struct Source {
        std::size_t position = 0;  // position among the old definition's columns
        EvaluatorPtr value;        // if set, used instead of `position`
    };
    struct Generated {
        std::size_t position;
        EvaluatorPtr value;
    };
    struct Required {
        std::size_t position;
        std::int16_t column;
        EvaluatorPtr value;  // of a virtual column, used instead of `position`
    };
    struct Check {
        const ConstraintDescriptor* constraint;
        EvaluatorPtr condition;
    };

    RelationPtr after_;
    StatementContext& context_;
    std::unique_ptr<ExecContext> exec_;
    std::vector<ExprPtr> resolved_;  // evaluators point into them
    std::vector<Source> sources_;
    std::vector<Generated> generated_;  // newly added generated columns
    std::vector<Required> required_;
    std::vector<Check> checks_;
};

}  // namespace aerolith
