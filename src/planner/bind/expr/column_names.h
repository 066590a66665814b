#pragma once

#include <string>

#include "parser/ast/expr.h"

namespace aerolith {

struct Expr;

/// The name of a result column that was given none: of the column or function it comes from, else
/// of the type it was cast to, else "?column?".
/// A scalar subquery is named after its column, which is known from `bound` if the subquery has `*`.
std::string column_name_of(const ast::Expr& expr, const Expr* bound = nullptr);

}  // namespace aerolith
