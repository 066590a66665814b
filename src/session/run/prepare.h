#pragma once

#include <map>

#include "portal/portal.h"
#include "txn/transaction.h"

namespace aerolith {

class Concealment;
class LiteralParameters;
class SessionContext;
class SessionStatistics;

/// Binds and plans the statements of a session.
class StatementPlanner {
  public:
    StatementPlanner(SessionContext& session, SessionStatistics& statistics,
                     const Concealment& concealment)
        : session_(session), statistics_(statistics), concealment_(concealment) {}

    /// Prepares a statement. A query is bound and planned; for any other statement only the parameter types are
    /// determined. If `more_parameters`, the types of parameters beyond `parameter_types` are inferred. With
    /// `literals`, which the QueryCache passes, also sets Prepared::is_reusable; unless `more_parameters`, the
    /// constants listed there then become the parameters.
    Result<PreparedPtr> prepare(const RawStatement& raw, std::string_view sql,
                                const std::vector<Oid>& parameter_types, bool more_parameters,
                                LiteralParameters* literals = nullptr);
    /// Prepares a statement inside a function, and plans it if it is a query. If `wanted` is set, the only result
    /// column is converted to that type.
    Result<PreparedPtr> prepare_embedded(const RawStatement& raw, std::string_view sql,
                                         Variables& variables, Type wanted = {},
                                         StoredTree stored = nullptr);
    /// Parses and plans server-generated SQL, and caches the result by text, `generated` and parameter types.
    Result<PreparedPtr> prepare_generated(std::string_view sql,
                                          const std::vector<Value>& parameters,
                                          GeneratedFor generated = {});
    void clear_generated() { generated_.clear(); }

    /// Binds and plans the statement for the current catalog, search path and role.
    Status plan(Prepared& prepared, LiteralParameters* literals = nullptr);
    /// Sets BindEnvironment::with_assumed_indexes for plan_with_assumed_indexes(). May be empty.
    void assume_indexes(std::function<RelationPtr(const RelationPtr&)> assume) {
        assume_ = std::move(assume);
    }
    /// Plans the statement again if indexes are assumed. It can then only be explained.
    Status plan_with_assumed_indexes(Prepared& prepared);
    /// Returns a copy of the statement whose plan has only the table partitions that the parameter values `values`
    /// need, or null if that would save nothing.
    PreparedPtr plan_for_values(Prepared& prepared, const std::vector<Value>& values);
    /// Returns a copy of the statement that routes rows to `arrivals`; see PartitionChoice::arrivals. `partition` is the one
    /// that needs them.
    Result<PreparedPtr> plan_for_arrivals(Prepared& prepared, Oid partition,
                                          std::set<Oid> arrivals);
    /// Replans the statement for reading as of `moment`, if the catalog has changed since then.
    Status plan_for_past(Prepared& prepared, Timestamp moment);
    /// Returns true if the catalog, search path, role or row_security setting has changed since planning.
    bool is_stale(const Prepared& prepared);

  private:
    Result<PreparedPtr> try_prepare(const RawStatement& raw, std::string_view sql,
                                    std::vector<Oid> parameter_types, bool more_parameters,
                                    LiteralParameters* literals);
    /// Records in pg_stat_statements that the planning which started at `begin` has succeeded.
    void count_planning(const Prepared& prepared, std::int64_t begin);

    SessionContext& session_;
    SessionStatistics& statistics_;
    const Concealment& concealment_;
    std::map<std::string, PreparedPtr, std::less<>> generated_;
    std::function<RelationPtr(const RelationPtr&)> assume_;
};

/// Returns the result columns of a CALL, which are the output parameters of the procedure.
std::vector<ResultField> call_fields(const FunctionDescriptor& procedure,
                                     std::span<const ExprPtr> arguments);

/// Returns the type of each value, such as the parameters of a query inside another statement.
std::vector<Oid> types_of(std::span<const Value> values);

}  // namespace aerolith
