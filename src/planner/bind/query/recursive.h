#pragma once

#include "parser/ast/select.h"
#include "planner/bind/query/select_output.h"

// Binds WITH RECURSIVE. The non-recursive term defines the columns and the initial rows; the recursive term reads the
// rows of the previous iteration.
namespace aerolith {

class BindContext;
class Scope;
struct CteBinding;

/// Binds one query of a WITH RECURSIVE clause. Whether it is recursive is known only after its second term is bound; if
/// it does not reference itself, it is bound as an ordinary query.
Result<SelectOutput> bind_recursive_query(BindContext& context, const ast::SelectStatement& select,
                                          const Scope* outer, CteBinding& binding);

}  // namespace aerolith
