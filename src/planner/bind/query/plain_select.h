#pragma once

#include "parser/ast/select.h"
#include "planner/bind/expr_place.h"
#include "planner/bind/query/select_output.h"

// Binds SELECT ... FROM: collects its clauses in a SelectLevel, then builds the operators.
namespace aerolith {

class BindContext;
class Scope;

/// Binds a select list or RETURNING list, expanding `*`. If `resolve_unknown` is false, untyped literals keep the type
/// unknown instead of becoming text.
Result<std::vector<ProjectItem>> bind_target_list(BindContext& context,
                                                  ast::List<ast::Target> targets,
                                                  const Scope& scope, ExprPlace place,
                                                  bool resolve_unknown = true);

Result<SelectOutput> bind_plain_select(BindContext& context, const ast::SelectStatement& select,
                                       const Scope* outer, std::vector<ast::LockingClause> locks,
                                       bool resolve_unknown);

}  // namespace aerolith
