#pragma once

#include "parser/ast/constraint.h"
#include "parser/ast/create_table.h"
#include "parser/build/build_context.h"

namespace aerolith::build {

/// Appends a columnConstraint rule to `constraints`. An attribute modifies the last one, and COLLATE modifies `column`.
void column_constraint(BuildContext& b, Cursor c, ast::ColumnDefinition& column,
                       std::vector<ast::Constraint>& constraints);
/// Builds a tableConstraint rule.
ast::Constraint table_constraint(BuildContext& b, Cursor c);
/// Reads any attributes, such as DEFERRABLE and NOT VALID, into `constraint`.
void constraint_attributes(BuildContext& b, Cursor& c, ast::Constraint& constraint);

}  // namespace aerolith::build
