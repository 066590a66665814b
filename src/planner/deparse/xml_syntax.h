#pragma once

#include <functional>

#include "parser/ast/xml.h"
#include "planner/logical/operators.h"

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
    /// Returns XMLTABLE(...). `defaults` has an entry for each column with a DEFAULT.
    std::string table(const ast::XmlTable& syntax, const SetFunctionItem& rows,
                      const std::vector<ExprPtr>& defaults) const;

  private:
    std::string item(const Expr& expr) const;
    std::string named_items(std::span<const ExprPtr> names_and_values) const;
};

}  // namespace aerolith
