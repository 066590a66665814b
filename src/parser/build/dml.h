#pragma once

#include "parser/ast/dml.h"
#include "parser/ast/select.h"
#include "parser/build/build_context.h"

namespace aerolith::build {

/// Builds INSERT. `with` is the preceding WITH clause, or null.
const ast::Statement* insert(BuildContext& b, Cursor c, const ast::WithClause* with);
/// Reads an optional RETURNING clause.
ast::Returning returning_clause(BuildContext& b, Cursor& c);
/// Reads an optional OVERRIDING clause.
ast::Overriding overriding(Cursor& c);
/// Reads the column list of INSERT, starting after its opening parenthesis.
ast::List<ast::AssignmentTarget> target_columns(BuildContext& b, Cursor& c);
/// Builds a column or expression of an index, with its collation, operator class and order.
ast::IndexElement index_element(BuildContext& b, Cursor c);
/// Reads a parenthesized list of index elements.
ast::List<ast::IndexElement> index_elements(BuildContext& b, Cursor& c);
/// Builds UPDATE. `with` is the preceding WITH clause, or null.
const ast::Statement* update(BuildContext& b, Cursor c, const ast::WithClause* with);
/// Builds DELETE. `with` is the preceding WITH clause, or null.
const ast::Statement* remove(BuildContext& b, Cursor c, const ast::WithClause* with);
/// Reads the table that UPDATE, DELETE or MERGE changes, with its optional alias.
const ast::RelationRef* target_table(BuildContext& b, Cursor& c);
/// Reads the comma-separated assignments after SET.
ast::List<ast::Assignment> assignments(BuildContext& b, Cursor& c);

}  // namespace aerolith::build
