#pragma once

#include "plpgsql/function_sql.h"

namespace aerolith {

class PortalRunner;
class RoutineCalls;
class SessionContext;
class SessionFeatures;
class SessionTransaction;
class StatementRunner;

/// Implements FunctionSql for a session: runs the statements, cursors and subtransactions of
/// user-defined functions in the session's transaction. Not thread-safe.
class SessionSql final : public FunctionSql {
  public:
    SessionSql(SessionContext& session, RoutineCalls& calls, SessionTransaction& transaction,
               SessionFeatures& features, StatementRunner& runner, PortalRunner& cursors);

    std::uint64_t epoch() const override;
    plpgsql::ExtraChecks extra_checks() const override;
    Result<PreparedPtr> prepare(const std::string& text, Variables& variables,
                                Type wanted = {}) override;
    Result<PreparedPtr> prepare(const StoredTree& statement, Variables& variables) override;
    Result<Condition> prepare_condition(const BoundTree& tree,
                                        const RelationDescriptor& table) override;
    std::unique_ptr<ExecContext> expression_context() override;
    Result<Value> call(const Routine& routine, std::span<Value> arguments, Type result) override;
    Result<std::uint64_t> run(Prepared& prepared, const std::vector<Value>& variables,
                              bool reads_as_caller, PushTarget& target, const RowsByNumber* rows,
                              LaterRuns* later) override;
    bool batches_statements() const override;
    Result<std::string> run_utility_statement(Prepared& prepared, Variables& names,
                                              const std::vector<Value>& variables,
                                              Client& client) override;
    Result<std::string> open(PreparedPtr prepared, std::vector<Value> variables, std::string name,
                             std::optional<bool> scroll, bool is_positioned,
                             const RowsByNumber& transition_tables) override;
    void keep_beyond_transaction(const std::string& cursor) override;
    Result<Chunk> fetch(const std::string& cursor, std::uint64_t rows) override;
    Status close(const std::string& cursor) override;
    Result<Fetched> move(const std::string& cursor, std::string_view verb,
                         const std::string& direction) override;
    std::size_t begin_subtransaction() override;
    Status end_subtransaction(std::size_t subtransaction, bool undo) override;
    void note_caught(const Error& failure) override;
    Status end_transaction(bool commit, bool chain) override;

  private:
    std::optional<Snapshot> take_own_snapshot() override;
    void restore_snapshot(const std::optional<Snapshot>& before) override;
    /// Runs the EXPLAIN or SHOW of `portal` to its end and stores the rows in the portal.
    Status materialize_utility_rows(Portal& portal);

    SessionContext& session_;
    RoutineCalls& calls_;
    SessionTransaction& transaction_;
    SessionFeatures& features_;
    StatementRunner& runner_;
    PortalRunner& cursors_;
};

}  // namespace aerolith
