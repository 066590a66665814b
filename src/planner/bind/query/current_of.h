#pragma once

#include "parser/ast/select.h"
#include "planner/logical/expr.h"

// Implements WHERE CURRENT OF c as WHERE ctid = <ctid of the current row of c>.
namespace aerolith {

class BindContext;
class Scope;
struct SelectLevel;

/// Appends ctid columns to a cursor's query: one for each table that it locks, or for its only table. Does nothing if
/// the query uses DISTINCT, grouping or window functions.
void add_ctid_targets(BindContext& context, const ast::SelectStatement& select, SelectLevel& level);
Result<ExprPtr> bind_current_of(BindContext& context, const ast::CurrentOf& current,
                                const Scope& scope);

/// Makes the WHERE CURRENT OF of an UPDATE or DELETE refer to the cursor's row in `table`, a descendant of its target.
void retarget_current_of(LogicalOp& change, Oid table);

}  // namespace aerolith
