#pragma once

#include "parser/ast/select.h"
#include "planner/bind/query/select_output.h"

// Entry point for binding a query of any form: SELECT, VALUES or a set operation.
namespace aerolith {

class BindContext;
class Scope;

/// Binds `select` with its WITH clause. `outer` is the scope of the enclosing query, or null. If `resolve_unknown` is
/// true, untyped literals in the select list become text. `locks` are locking clauses inherited from the enclosing
/// query.
Result<SelectOutput> bind_select(BindContext& context, const ast::SelectStatement& select,
                                 const Scope* outer, bool resolve_unknown,
                                 std::vector<ast::LockingClause> locks = {});
/// Like bind_select(), but ignores the WITH clause.
Result<SelectOutput> bind_select_body(BindContext& context, const ast::SelectStatement& select,
                                      const Scope* outer, bool resolve_unknown,
                                      std::vector<ast::LockingClause> locks = {});

}  // namespace aerolith
