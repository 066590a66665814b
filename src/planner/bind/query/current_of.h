#pragma once

#include "parser/ast/select.h"
#include "planner/logical/expr.h"

/// WHERE CURRENT OF c is WHERE ctid = <that of the row which c is on>.
namespace aerolith {

class BindContext;
class Scope;
struct SelectLevel;

/// Of the tables that the query locks, or of its only one.
void add_row_places(BindContext& context, const ast::SelectStatement& select, SelectLevel& level);
Result<ExprPtr> bind_current_of(BindContext& context, const ast::CurrentOf& current,
                                const Scope& scope);

}  // namespace aerolith
