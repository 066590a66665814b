#pragma once

#include "ddl/statement_context.h"
#include "parser/ast/create_table.h"
#include "planner/bind/binder.h"

namespace aerolith {

/// Turns `table`, whose columns are already defined, into a materialized view. `bound` is the statement's bound query.
Status make_materialized_view(RelationDescriptor& table,
                              const ast::CreateTableAsStatement& statement,
                              const BoundStatement& bound, StatementContext& context);

}  // namespace aerolith
