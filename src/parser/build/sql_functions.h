#pragma once

#include "parser/build/build_context.h"

namespace aerolith::build {

/// Builds a function with special syntax, such as EXTRACT or COALESCE.
const ast::Expr* sql_function(BuildContext& b, Cursor c);

}  // namespace aerolith::build
