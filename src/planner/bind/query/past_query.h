#pragma once

#include "parser/ast/select.h"
#include "planner/bind/query/select_output.h"

/// Queries with AS OF SYSTEM TIME.
namespace aerolith {

class BindContext;

/// One inside a statement that reads the present. It sees neither the columns nor the WITH queries
/// around it.
Result<SelectOutput> bind_past_query(BindContext& context, const ast::SelectStatement& select);
/// The clause itself.
Status bind_as_of(BindContext& context, const ast::SelectStatement& select);

}  // namespace aerolith
