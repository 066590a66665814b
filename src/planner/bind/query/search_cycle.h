#pragma once

#include "planner/bind/context/bind_context.h"

namespace aerolith {

/// The columns that SEARCH and CYCLE add to a recursive query (PostgreSQL 15 manual, 7.8.2.1 and
/// 7.8.2.2): its place in the order of the search, whether it closes a cycle, and the way to it. Does
/// nothing to a query without these clauses.
class SearchCycle {
  public:
    SearchCycle(BindContext& context, CteBinding& binding)
        : context_(context),
          binding_(binding),
          search_(binding.syntax->search),
          cycle_(binding.syntax->cycle) {}

    /// Adds them to the first term and to the binding. REQUIRES: that has its other columns.
    Status extend_first(const ast::SelectStatement& query, SelectOutput& first);
    /// The recursive term, with them.
    Result<SelectOutput> bind_next(const ast::SelectStatement& term, const Scope* outer);

  private:
    Status check_names() const;
    Status bind_marks();
    ExprPtr row_of(ast::List<ast::Identifier> names, const std::vector<OutputColumn>& columns,
                   ExprPtr depth = nullptr) const;
    Result<ExprPtr> compute(std::string_view sql, ExprPtr key, const OutputColumn* before);
    /// `before`: those of the round before; empty in the first.
    Status extend(SelectOutput& term, std::span<const OutputColumn> before);

    BindContext& context_;
    CteBinding& binding_;
    const ast::CteSearch* search_;
    const ast::CteCycle* cycle_;
    std::vector<std::string_view> added_;
    ExprPtr marked_, unmarked_;
};

}  // namespace aerolith
