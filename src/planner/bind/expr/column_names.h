#pragma once

#include <string>

#include "parser/ast/expr.h"

namespace aerolith {

struct Expr;

/// Returns the default name of a result column without an alias: the name of the column or function it comes from, else
/// the type it is cast to, else "?column?". A scalar subquery is named after its output column; pass the bound
/// expression as `bound` so that this also works if the subquery selects `*`.
std::string column_name_of(const ast::Expr& expr, const Expr* bound = nullptr);

}  // namespace aerolith
