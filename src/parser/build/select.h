#pragma once

#include "parser/ast/select.h"
#include "parser/build/build_context.h"

namespace aerolith::build {

/// Builds a query rule: a SELECT with an optional WITH clause.
const ast::SelectStatement* query(BuildContext& b, Cursor c);
/// Builds SELECT, INSERT, UPDATE, DELETE or MERGE within another statement.
const ast::Statement* query_statement(BuildContext& b, Cursor c);
/// Builds a nestedQuery rule.
const ast::SelectStatement* nested_query(BuildContext& b, Cursor c);
/// Reads SELECT, VALUES or TABLE, without set operations or ORDER BY.
ast::SelectStatement* simple_select(BuildContext& b, Cursor& c);
/// Reads an optional queryTail: the set operations, ORDER BY, LIMIT and locking clauses that follow `first`. Returns the
/// whole query, and may modify `first`.
ast::SelectStatement* optional_tail(BuildContext& b, const ast::SelectStatement* first, Cursor& c);
/// Builds a selectStatement rule. `with` is the preceding WITH clause, or null.
ast::SelectStatement* select_statement(BuildContext& b, Cursor c, const ast::WithClause* with);
/// Builds VALUES with all its rows.
ast::SelectStatement* values_clause(BuildContext& b, Cursor c);
/// Builds one row of VALUES, using `values` as scratch space.
ast::ExprList values_row(BuildContext& b, Cursor c, std::vector<const ast::Expr*>& values);
/// Builds an expression or DEFAULT.
const ast::Expr* value_item(BuildContext& b, Cursor c);
/// Reads the items of a select list or of RETURNING.
ast::List<ast::Target> targets(BuildContext& b, Cursor& c);
/// Builds WITH and its common table expressions.
const ast::WithClause* with_clause(BuildContext& b, Cursor c);

}  // namespace aerolith::build
