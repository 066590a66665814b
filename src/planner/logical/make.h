#pragma once

#include "planner/logical/operators.h"

namespace aerolith {

// Helpers for rewrite rules that add nodes to a plan.

template <class... Exprs>
std::vector<ExprPtr> expr_list(Exprs... exprs) {
    std::vector<ExprPtr> list;
    (list.push_back(std::move(exprs)), ...);
    return list;
}

inline ExprPtr make_column(const OutputColumn& column) {
    return make_column(column.id, column.type);
}
/// Returns a projection item that passes `column` through unchanged.
inline ProjectItem pass_through(const OutputColumn& column) {
    return {column, make_column(column)};
}

/// Returns the comparison `left <name> right`. REQUIRES: a built-in operator with that name takes exactly these types.
ExprPtr make_comparison(std::string_view name, ExprPtr left, ExprPtr right);

/// Creates an operator of type `Op` with the given children.
template <class Op, class... Children>
std::unique_ptr<Op> make_above(Children... children) {
    auto op = std::make_unique<Op>();
    (op->children.push_back(std::move(children)), ...);
    return op;
}

LogicalPtr make_join(JoinKind kind, LogicalPtr left, LogicalPtr right,
                     std::vector<ExprPtr> conditions);

}  // namespace aerolith
