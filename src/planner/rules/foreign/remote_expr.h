#pragma once

#include <map>
#include <optional>
#include <string>

#include "planner/logical/expr.h"

namespace aerolith {

/// The SQL text of each column that a remote query computes.
using RemoteColumns = std::map<ColumnId, std::string>;

/// Translates expressions into SQL that means the same on any PostgreSQL server whose search_path is pg_catalog. That
/// allows only PostgreSQL's built-in types and immutable functions. A part that reads no remote column is evaluated
/// locally, and becomes a parameter.
class RemoteExprPrinter {
  public:
    /// With `hides_rows`, expressions that can fail are not translated: the other server could evaluate them for a row that
    /// the role must not see.
    explicit RemoteExprPrinter(bool hides_rows) : hides_rows_(hides_rows) {}

    /// Returns nullopt if the expression cannot be translated.
    std::optional<std::string> print(const Expr& expr, const RemoteColumns& columns);
    /// Like print(), for a value that is assigned to a remote column. The other server chooses the type of a parameter.
    std::optional<std::string> print_assigned(const Expr& expr, const RemoteColumns& columns);
    /// Returns the items of an ORDER BY clause.
    std::optional<std::string> print_order(const std::vector<SortKey>& keys,
                                           const RemoteColumns& columns);

    /// Returns `sql`, which was built from results of this printer, with its parameters numbered from $1. Appends their
    /// values to `parameters`. REQUIRES: the printed expressions still exist.
    std::string finish(std::string_view sql, std::vector<ExprPtr>& parameters) const;

  private:
    class Walk;

    /// Returns a placeholder, which finish() replaces. A statement must not have parameters that it does not use.
    std::string add_parameter(const Expr& value);

    const bool hides_rows_;
    std::vector<const Expr*> parameters_;
};

}  // namespace aerolith
