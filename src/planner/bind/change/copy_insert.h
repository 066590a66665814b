#pragma once

#include "planner/bind/bound_statement.h"

/// COPY FROM is an INSERT of the rows of its stream.
namespace aerolith {

class BindContext;

/// `inputs`: the columns that the stream is to fill. `where` may be null.
Result<LogicalPtr> bind_copy_insert(BindContext& context, const RelationPtr& table,
                                    const std::vector<std::int16_t>& columns,
                                    std::vector<OutputColumn>& inputs, std::vector<TableUse>& uses,
                                    const ast::Expr* where);

}  // namespace aerolith
