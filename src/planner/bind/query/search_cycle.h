#pragma once

#include "planner/bind/context/bind_context.h"

namespace aerolith {

/// Adds the columns of SEARCH and CYCLE to a recursive query (PostgreSQL 15 manual, 7.8.2.1 and 7.8.2.2): the search
/// sequence, the cycle mark and the cycle path. Leaves a query without these clauses unchanged.
class SearchCycle {
  public:
    SearchCycle(BindContext& context, CteBinding& binding)
        : context_(context),
          binding_(binding),
          search_(binding.syntax->search),
          cycle_(binding.syntax->cycle) {}

    /// Adds the SEARCH and CYCLE columns to the non-recursive term `first` and to the CteBinding.
    /// REQUIRES: the CteBinding already has its other columns.
    Status extend_first(const ast::SelectStatement& query, SelectOutput& first);
    /// Binds the recursive term and adds the SEARCH and CYCLE columns to it.
    Result<SelectOutput> bind_next(const ast::SelectStatement& term, const Scope* outer);

  private:
    Status check_names() const;
    Status bind_marks();
    ExprPtr row_of(ast::List<ast::Identifier> names, const std::vector<OutputColumn>& columns,
                   ExprPtr depth = nullptr) const;
    Result<ExprPtr> compute(std::string_view sql, ExprPtr key, const OutputColumn* before);
    /// Appends the SEARCH and CYCLE columns to `term`. `before` holds those columns from the previous iteration, and is
    /// empty for the non-recursive term.
    Status extend(SelectOutput& term, std::span<const OutputColumn> before);

    BindContext& context_;
    CteBinding& binding_;
    const ast::CteSearch* search_;
    const ast::CteCycle* cycle_;
    std::vector<std::string_view> added_;
    ExprPtr marked_, unmarked_;
};

}  // namespace aerolith
