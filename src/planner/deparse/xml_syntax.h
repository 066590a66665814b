#pragma once

#include <functional>

#include "parser/ast/xml.h"
#include "planner/from_item.h"

namespace aerolith {

/// Prints bound SQL/XML constructs in their own syntax, for stored definitions and for plans.
struct XmlSyntax {
    /// Prints an expression. The flag selects whether an implicit cast at its root is printed.
    std::function<std::string(const Expr&, bool)> value;
    std::function<std::string(Type)> type;

    /// Returns true if `expr` is the call of a function that implements SQL/XML syntax.
    static bool covers(const Expr& expr);
    /// REQUIRES: covers(expr).
    std::string call(const Expr& expr) const;

  private:
    std::string item(const Expr& expr) const;
    std::string named_items(std::span<const ExprPtr> names_and_values) const;
};

/// Implements FromItem::print for XMLTABLE. TableRecord::values has an entry for each column with a DEFAULT.
void print_xml_table(const ast::TableRef& ref, const TableRecord& table,
                     const FromItemPrinter& printer);

}  // namespace aerolith
