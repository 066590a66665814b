#pragma once

#include "planner/logical/expr.h"

namespace aerolith {

/// Whether any thread of any node may evaluate it: from its row, the statement's parameters, clock
/// and formats, and nothing else of the session.
bool runs_anywhere(const Expr& expr);
bool all_run_anywhere(const std::vector<ExprPtr>& exprs);

/// The same of reading a value of the type from its text.
bool parses_anywhere(Oid type);

/// Whether their values become texts without the catalog.
bool prints_no_names(const std::vector<ExprPtr>& exprs);

}  // namespace aerolith
