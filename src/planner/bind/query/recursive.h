#pragma once

#include "parser/ast/select.h"
#include "planner/bind/query/select_output.h"

/// WITH RECURSIVE: the first arm of the UNION gives the columns and the first rows, the second
/// reads those of the round before.
namespace aerolith {

class BindContext;
class Scope;
struct CteBinding;

/// Whether a query calls itself shows when its first arm has been bound and the second names it; a
/// query that does not is bound as any other.
Result<SelectOutput> bind_recursive_query(BindContext& context, const ast::SelectStatement& select,
                                          const Scope* outer, CteBinding& binding);

}  // namespace aerolith
