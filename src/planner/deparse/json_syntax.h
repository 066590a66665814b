#pragma once

#include <functional>
#include <optional>

#include "planner/from_item.h"

namespace aerolith {

/// Prints bound SQL/JSON function calls in SQL/JSON syntax, for stored definitions and for plans.
struct JsonSyntax {
    std::function<std::string(const Expr&)> value;
    std::function<std::string(Type)> type;

    /// Returns the name of the called function if it implements an SQL/JSON construct; otherwise an empty string.
    static std::string_view function_of(const Expr& expr);

    /// Returns the call in SQL/JSON syntax, without FILTER and OVER. `order` is the ORDER BY list of an aggregate.
    /// REQUIRES: function_of(expr) is not empty.
    std::string call(const Expr& expr, std::string_view order = {}) const;
    std::string document(const Expr& expr) const;
    std::string path(const Expr& expr) const;
    /// Returns the WRAPPER, QUOTES, ON EMPTY and ON ERROR clauses of JSON_EXISTS, JSON_VALUE or JSON_QUERY.
    std::string clauses(const Expr& query) const;

  private:
    std::string query(const Expr& expr) const;
    std::string parts(const Expr& expr, std::string_view order) const;
};

/// Implements FromItem::print for JSON_TABLE.
void print_json_table(const ast::TableRef& ref, const TableRecord& table,
                      const FromItemPrinter& printer);

}  // namespace aerolith
