#pragma once

#include <functional>
#include <optional>

#include "planner/logical/expr.h"

namespace aerolith {

/// Prints what the binder has made of SQL/JSON in SQL/JSON's syntax, for stored SQL and for plans.
struct JsonSyntax {
    std::function<std::string(const Expr&)> value;
    std::function<std::string(Type)> type;

    /// The function behind a call, if it is one of SQL/JSON; else empty.
    static std::string_view function_of(const Expr& expr);

    /// Without FILTER and OVER. `order`: an aggregate's ORDER BY. REQUIRES: function_of() knows it.
    std::string call(const Expr& expr, std::string_view order = {}) const;
    std::string document(const Expr& expr) const;
    std::string path(const Expr& expr) const;
    /// Of a query: wrapper, quotes, ON EMPTY and ON ERROR.
    std::string clauses(const Expr& query) const;

  private:
    std::string query(const Expr& expr) const;
    std::string parts(const Expr& expr, std::string_view order) const;
};

}  // namespace aerolith
