#pragma once

#include "parser/ast/xml.h"
#include "parser/build/build_context.h"

namespace aerolith::build {

/// Builds an xmlFunction rule that is used as an expression.
const ast::Expr* xml_function(BuildContext& b, Cursor c);
/// Returns `value IS DOCUMENT`.
const ast::Expr* xml_document_test(BuildContext& b, const ast::Expr* value, int location);
/// Returns true if the FROM item at `table` is an XMLTABLE.
bool is_xml_table(Cursor table);
/// Reads a FROM item for which is_xml_table() is true.
ast::XmlTable* xml_table(BuildContext& b, Cursor& from);

}  // namespace aerolith::build
