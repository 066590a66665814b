#pragma once

#include "ddl/statement_context.h"
#include "planner/bind/binder.h"

namespace aerolith {

/// Inserts the result of `query` into `table` and returns the number of rows. `query` must come from prepare_query().
Result<std::uint64_t> fill_table(const RelationPtr& table, BoundStatement query,
                                 StatementContext& context);

}  // namespace aerolith
