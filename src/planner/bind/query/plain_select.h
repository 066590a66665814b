#pragma once

#include "parser/ast/select.h"
#include "planner/bind/query/select_output.h"

/// SELECT ... FROM: binds its clauses into a SelectLevel, then stacks the operators for them.
namespace aerolith {

class BindContext;
class Scope;

Result<SelectOutput> bind_plain_select(BindContext& context, const ast::SelectStatement& select,
                                       const Scope* outer, std::vector<ast::LockingClause> locks,
                                       bool resolve_unknown);

}  // namespace aerolith
