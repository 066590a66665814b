#pragma once

#include "common/result.h"
#include "parser/ast/select.h"

// Builds undefined-column errors with PostgreSQL's "Perhaps you meant" hints.
namespace aerolith {

class Scope;

/// Returns the error (42703) for `alias`.`name`, with a hint if `scope` has a similar column. `alias` may be empty.
Error no_such_column(std::string_view alias, std::string_view name, const Scope& scope,
                     int location);
/// Returns the error (42703) for an unknown name in the ORDER BY of a set operation, which sees only the column names
/// of the first branch.
Error no_such_result_column(const ast::SelectStatement& select, std::string_view name,
                            int location);

}  // namespace aerolith
