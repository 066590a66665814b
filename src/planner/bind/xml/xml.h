#pragma once

#include "parser/ast/xml.h"
#include "planner/bind/expr_place.h"
#include "planner/logical/expr.h"

// Binds the SQL/XML syntax to calls of the functions in functions/xml/sql_xml.h.
namespace aerolith {

class BindContext;
class Scope;

Result<ExprPtr> bind_xml_expr(BindContext& context, const ast::XmlExpr& syntax, const Scope& scope,
                              ExprPlace place);
/// Implements FromItem::bind for XMLTABLE.
Result<LogicalPtr> bind_xml_table(BindContext& context, const ast::TableRef& ref, Scope& scope);

}  // namespace aerolith
