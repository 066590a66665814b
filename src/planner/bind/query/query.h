#pragma once

#include "parser/ast/select.h"
#include "planner/bind/query/select_output.h"

/// A query of any form with its WITH clause: SELECT, VALUES or a set operation.
namespace aerolith {

class BindContext;
class Scope;

/// `resolve_unknown`: literals in its select list become text. `locks`: those that the query around
/// asks for of the tables in this one.
Result<SelectOutput> bind_select(BindContext& context, const ast::SelectStatement& select,
                                 const Scope* outer, bool resolve_unknown,
                                 std::vector<ast::LockingClause> locks = {});
/// The same without its WITH.
Result<SelectOutput> bind_select_body(BindContext& context, const ast::SelectStatement& select,
                                      const Scope* outer, bool resolve_unknown,
                                      std::vector<ast::LockingClause> locks = {});

}  // namespace aerolith
