#pragma once

#include <span>

#include "planner/logical/operators.h"

namespace aerolith {

// Helpers for the binder and the rewrite rules that add nodes to a plan.

template <class... Exprs>
std::vector<ExprPtr> expr_list(Exprs... exprs) {
    std::vector<ExprPtr> list;
    (list.push_back(std::move(exprs)), ...);
    return list;
}

inline ExprPtr make_column(const OutputColumn& column) {
    return make_column(column.id, column.type);
}

/// Returns a boolean expression of `kind`, such as NOT or IS NULL, with these operands.
template <class... Exprs>
ExprPtr make_predicate(ExprKind kind, Exprs... operands) {
    return make_expr(kind, {type_oid::kBool}, expr_list(std::move(operands)...));
}

/// Returns a projection item that passes `column` through unchanged.
inline ProjectItem pass_through(const OutputColumn& column) {
    return {column, make_column(column)};
}

std::vector<ProjectItem> pass_through(const std::vector<OutputColumn>& columns);

/// Returns the AND or OR of `parts`, or the only part.
ExprPtr make_connective(ExprKind kind, std::vector<ExprPtr> parts, int location = -1);
ExprPtr make_oid_constant(Oid oid);
std::vector<Oid> type_oids_of(std::span<const ExprPtr> exprs);

/// Returns the call of the built-in boolean operator `op`.
ExprPtr make_comparison(const OperatorSpec& op, ExprPtr left, ExprPtr right);
/// Returns the comparison `left <name> right`. REQUIRES: a built-in operator with that name takes exactly these types.
ExprPtr make_comparison(std::string_view name, ExprPtr left, ExprPtr right);

/// Creates an operator of type `Op` with the given children.
template <class Op, class... Children>
std::unique_ptr<Op> make_above(Children... children) {
    auto op = std::make_unique<Op>();
    (op->children.push_back(std::move(children)), ...);
    return op;
}

LogicalPtr filter_above(LogicalPtr input, std::vector<ExprPtr> conditions);
/// Like filter_above(), for the conjuncts of `condition`.
LogicalPtr filter_by(LogicalPtr input, ExprPtr condition);
LogicalPtr project_above(LogicalPtr input, std::vector<ProjectItem> items);
/// Returns a projection of all columns of `input`, followed by `added`.
LogicalPtr with_column(LogicalPtr input, ProjectItem added);
LogicalPtr make_join(JoinKind kind, LogicalPtr left, LogicalPtr right,
                     std::vector<ExprPtr> conditions);

}  // namespace aerolith
