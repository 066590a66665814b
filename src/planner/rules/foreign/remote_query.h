#pragma once

#include "planner/logical/operators.h"
#include "planner/rules/foreign/remote_expr.h"

namespace aerolith {

/// The clauses of a SELECT that another server can run in place of a logical plan.
struct RemoteQuery {
    const LogicalScan* scan = nullptr;  ///< the first table; all have its server and role
    std::string from;
    std::vector<std::string> where;
    RemoteColumns columns;
    std::optional<std::vector<std::string>> groups;  ///< set if the query aggregates
    std::string order_and_limit;
    std::string lock;  ///< such as " FOR UPDATE"
    /// The conditions that this node must still apply to the result, in order.
    std::vector<const Expr*> local_conditions;
    bool has_barrier = false;  ///< the plan has a security barrier
    /// False if each of `columns` is NULL in the rows that an outer join adds.
    bool has_computed_columns = false;

    /// Returns the WHERE clause with a leading space, or an empty string.
    std::string where_clause() const;
    std::string select(const std::vector<std::string>& items) const;
};

/// Translates plans over tables of postgres_fdw. The results refer to the plans.
class RemoteQueryBuilder {
  public:
    /// `locks` has the locking clause for each table whose rows a query locks. For `hides_rows`, see RemoteExprPrinter.
    RemoteQueryBuilder(const std::map<Oid, std::string>& locks, bool hides_rows)
        : locks_(locks), hides_rows_(hides_rows), printer_(hides_rows) {}

    /// Returns nullopt unless one server can compute the scans, filters, projections, joins and aggregates of `op`.
    std::optional<RemoteQuery> translate(const LogicalOp& op);
    RemoteExprPrinter& printer() { return printer_; }

  private:
    std::optional<RemoteQuery> translate_scan(const LogicalScan& scan);
    std::optional<RemoteQuery> translate_join(const LogicalJoin& join);
    /// Returns the translation of the only child, as a query without aggregates or local conditions.
    std::optional<RemoteQuery> translate_input(const LogicalOp& op);
    /// Returns the text of the conditions that can be translated, and adds the others to RemoteQuery::local_conditions.
    std::vector<std::string> print_conditions(const std::vector<ExprPtr>& conditions,
                                              RemoteQuery& query);
    /// Makes `query` read its former result as a subquery.
    void nest(RemoteQuery& query);

    const std::map<Oid, std::string>& locks_;
    const bool hides_rows_;
    RemoteExprPrinter printer_;
    int aliases_ = 0;
};

/// Returns the value of a system column that a foreign table does not get from its server.
Value foreign_system_value(const ScanColumn& column, Oid table);

}  // namespace aerolith
