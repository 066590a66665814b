#pragma once

#include "common/result.h"
#include "parser/ast/select.h"

/// What a misspelt column name may have meant, by PostgreSQL's rules.
namespace aerolith {

class Scope;

Error no_such_column(std::string_view alias, std::string_view name, const Scope& scope,
                     int location);
/// ORDER BY over a set operation sees the first arm's names only.
Error no_such_result_column(const ast::SelectStatement& select, std::string_view name,
                            int location);

}  // namespace aerolith
