#pragma once

#include <map>

#include "executor/expression/evaluator.h"
#include "executor/statements/statement_context.h"
#include "planner/bind/expr_place.h"

namespace aerolith {

/// What a column gets, made of the row as it was.
struct NewValue {
    ExprPtr value;
    bool is_old = false;  ///< in another type
};
using NewValues = std::map<std::int16_t, NewValue>;  ///< by number of the column

/// The rows of a table that is altered: as they are to be, and whether they may be so. Checks only
/// what the old definition did not say of the same values.
class AlteredRows {
  public:
    /// `values`: of all columns that have another type or are new.
    static Result<std::unique_ptr<AlteredRows>> make(const RelationPtr& before,
                                                     const RelationPtr& after,
                                                     const NewValues& values,
                                                     StatementContext& context);
    /// Rows as they were (live columns of `before`) as they are to be (those of `after`).
    Result<Chunk> convert(const Chunk& rows) const;
    bool has_checks() const { return !required_.empty() || !checks_.empty(); }
    /// The first that may not be: 23502, 23514. `rows`: as they are to be.
    Status check(const Chunk& rows) const;

  private:
    AlteredRows(const RelationPtr& after, StatementContext& context)
        : after_(after), context_(context), exec_(context.make_exec_context()) {}

    EvaluatorPtr evaluator(ExprPtr bound, const RelationDescriptor& table);
    /// What the new definition says in SQL, over the rows as they are to be.
    Result<EvaluatorPtr> stored_evaluator(const BoundTree& tree,
                                          std::optional<Type> type = std::nullopt);
    Status add_generated(const RelationDescriptor& before);
    Status add_checks(const RelationDescriptor& before, const NewValues& values);
    Error null_in(std::int16_t column) const;
    Error violation_of(const ConstraintDescriptor& constraint) const;

    struct Source {
        std::size_t position = 0;  // among the old columns
        EvaluatorPtr value;        // instead
    };
    struct Generated {
        std::size_t position;
        EvaluatorPtr value;
    };
    struct Required {
        std::size_t position;
        std::int16_t column;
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
    std::vector<Generated> generated_;  // columns that are new
    std::vector<Required> required_;
    std::vector<Check> checks_;
};

}  // namespace aerolith
