#pragma once

#include "parser/ast/select.h"
#include "planner/bind/query/select_output.h"

// Binds queries with AS OF SYSTEM TIME.
namespace aerolith {

class BindContext;

/// Binds a query with AS OF SYSTEM TIME that is nested in a statement reading at another timestamp. It cannot reference
/// outer columns or outer WITH queries.
Result<SelectOutput> bind_as_of_query(BindContext& context, const ast::SelectStatement& select);
/// Binds the AS OF SYSTEM TIME expression of `select` into `context.top.as_of`. Fails with 0A000 unless `select` is
/// `context.top.as_of_query`.
Status bind_as_of(BindContext& context, const ast::SelectStatement& select);

}  // namespace aerolith
