#pragma once

#include "parser/ast/dml.h"
#include "planner/logical/operators.h"

/// SET of UPDATE, ON CONFLICT and MERGE.
namespace aerolith {

class BindContext;
class Scope;

Result<std::vector<AssignmentTarget>> bind_assignments(BindContext& context,
                                                       ast::List<ast::Assignment> assignments,
                                                       const RelationDescriptor& table,
                                                       const Scope& scope);

/// Fails with 428C9 if UPDATE can set the column only to DEFAULT.
Status check_assignable(const ColumnDescriptor& column);

}  // namespace aerolith
