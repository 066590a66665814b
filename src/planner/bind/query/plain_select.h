#pragma once

#include "parser/ast/select.h"
#include "planner/bind/expr_place.h"
#include "planner/bind/query/select_output.h"

/// SELECT ... FROM: binds its clauses into a SelectLevel, then stacks the operators for them.
namespace aerolith {

class BindContext;
class Scope;

/// Binds a select list or RETURNING, with its stars expanded. Without `resolve_unknown`, literals
/// keep the type unknown.
Result<std::vector<ProjectItem>> bind_target_list(BindContext& context,
                                                  ast::List<ast::Target> targets,
                                                  const Scope& scope, ExprPlace place,
                                                  bool resolve_unknown = true);

Result<SelectOutput> bind_plain_select(BindContext& context, const ast::SelectStatement& select,
                                       const Scope* outer, std::vector<ast::LockingClause> locks,
                                       bool resolve_unknown);

}  // namespace aerolith
