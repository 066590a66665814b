#pragma once

#include "parser/ast/dml.h"
#include "parser/ast/select.h"
#include "parser/build/build_context.h"

namespace aerolith::build {

/// Builds INSERT. `with` is the preceding WITH clause, or null.
const ast::Statement* insert(BuildContext& b, Cursor c, const ast::WithClause* with);
/// Builds a column or expression of an index, with its collation, operator class and order.
ast::IndexElement index_element(BuildContext& b, Cursor c);
/// Reads a parenthesized list of index elements.
ast::List<ast::IndexElement> index_elements(BuildContext& b, Cursor& c);
/// Builds UPDATE. `with` is the preceding WITH clause, or null.
const ast::Statement* update(BuildContext& b, Cursor c, const ast::WithClause* with);
/// Builds DELETE. `with` is the preceding WITH clause, or null.
const ast::Statement* remove(BuildContext& b, Cursor c, const ast::WithClause* with);
/// Builds MERGE. `with` is the preceding WITH clause, or null.
const ast::Statement* merge(BuildContext& b, Cursor c, const ast::WithClause* with);

}  // namespace aerolith::build
