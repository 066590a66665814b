#pragma once

#include "ddl/statement_context.h"
#include "executor/expression/evaluator.h"

namespace aerolith {

/// Computes the expressions of a table's statistics objects for sampled rows. An expression that several objects have is
/// computed once. The expressions run as the current role, which the caller sets to the table's owner.
class SampledExpressions {
  public:
    explicit SampledExpressions(StatementContext& context);
    ~SampledExpressions();

    /// Binds the expressions. Call it once, before the other methods.
    Status bind(const RelationDescriptor& table);

    /// Returns the types of the distinct expressions. The first has the number -1, the second -2, and so on.
    std::vector<Type> types() const;
    /// Returns the numbers of the expressions of a statistics object of the table, in the order of its definition.
    const std::vector<std::int16_t>& numbers_of(Oid object) const { return numbers_.at(object); }
    /// Appends a column for each distinct expression to `rows`, which has the table's live columns.
    Status append_to(Chunk& rows) const;

  private:
    StatementContext& context_;
    const std::unique_ptr<ExecContext> exec_;
    std::vector<ExprPtr> expressions_;
    std::vector<EvaluatorPtr> evaluators_;
    std::map<Oid, std::vector<std::int16_t>> numbers_;
};

}  // namespace aerolith
