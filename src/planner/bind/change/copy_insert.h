#pragma once

#include "planner/bind/bound_statement.h"

// Binds COPY FROM as an INSERT whose source is the COPY stream.
namespace aerolith {

class BindContext;

/// Builds the INSERT plan for `columns` of `table`. Sets `inputs` to the plan columns that the stream must fill, and
/// `uses` to the tables that the plan accesses. `where` may be null. Fails with 0A000 if row-level security applies to
/// the table. A negative number -n in `columns` adds a Boolean input that selects the default of column n.
Result<LogicalPtr> bind_copy_insert(BindContext& context, const RelationPtr& table,
                                    const std::vector<std::int16_t>& columns,
                                    std::vector<OutputColumn>& inputs, std::vector<TableUse>& uses,
                                    const ast::Expr* where);

}  // namespace aerolith
