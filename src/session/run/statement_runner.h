#pragma once

#include "executor/context.h"
#include "portal/client.h"
#include "portal/portal.h"
#include "portal/statement_frame.h"
#include "session/run/prepare.h"
#include "session/session.h"
#include "session/tables_in_use.h"

namespace aerolith {

class SessionFeatures;
class SessionTransaction;

/// Runs utility statements, that is, all statements that are not queries.
class UtilityRunner {
  public:
    virtual ~UtilityRunner() = default;
    /// Runs one statement and returns its command tag. Returns an empty string if the tag has already been sent to the
    /// client.
    virtual Result<std::string> run(const RawStatement& raw, std::string_view text,
                                    Client& client) = 0;
    /// Sets the result columns of SHOW, EXPLAIN, EXECUTE, FETCH and the statements of features, for Describe. Leaves
    /// `description` unchanged for other statements.
    virtual void describe(const ast::Statement& statement,
                          Session::StatementDescription& description) = 0;
    /// Runs `work`, in which the running utility statement changes the catalog, like the handler of a DDL statement:
    /// with the locks on dependencies and SessionHooks::after_definition(), and again after a conflict with concurrent
    /// DDL.
    virtual Status define(const std::function<Status()>& work) = 0;
};

/// Runs the statements of routines and of the server itself in a session, and provides what each StatementRun needs.
class StatementRunner {
  public:
    StatementRunner(SessionContext& session, SessionTransaction& transaction,
                    SessionStatistics& statistics, SessionFeatures& features,
                    Concealment& concealment, StatementPlanner& planner, UtilityRunner& utilities,
                    SystemViewContext& views)
        : session_(session),
          transaction_(transaction),
          statistics_(statistics),
          features_(features),
          concealment_(concealment),
          planner_(planner),
          utilities_(utilities),
          views_(views) {}

    StatementPlanner& planner() { return planner_; }
    UtilityRunner& utilities() { return utilities_; }
    TablesInUse& tables_in_use() { return tables_in_use_; }

    /// Returns a context for executing at `snapshot`, with the session's current catalog, role and settings.
    ExecContext exec_context(const Snapshot& snapshot);
    /// Implements StatementContext::run_plan().
    Result<std::uint64_t> run_plan(const PhysicalPlanPtr& plan, PushTarget& target);
    /// Runs a query inside a function and returns the number of rows returned or changed. `reads_as_caller` is true if
    /// the function is not VOLATILE, so that the query uses the calling statement's snapshot. `rows` holds the
    /// transition tables of a trigger function, or is nullptr. `later` has the values of later runs, if they are known.
    Result<std::uint64_t> run_embedded(Prepared& statement, const std::vector<Value>& variables,
                                       bool reads_as_caller, PushTarget& target,
                                       const std::map<std::uint32_t, CteSource*>* rows,
                                       LaterRuns* later = nullptr);
    /// Runs a utility statement inside a function and returns its command tag. Fails with 0A000 for transaction control
    /// and for COPY to or from the client.
    Result<std::string> run_embedded_utility(Prepared& prepared, Embedding from, Client& client);
    /// Implements StatementContext::run_script().
    Status run_script(std::string_view sql);

  private:
    friend class StatementRun;
    class NestedStatement;

    Status run_script_statements(std::string_view sql);

    SessionContext& session_;
    SessionTransaction& transaction_;
    SessionStatistics& statistics_;
    SessionFeatures& features_;
    Concealment& concealment_;
    StatementPlanner& planner_;
    UtilityRunner& utilities_;
    SystemViewContext& views_;
    TablesInUse tables_in_use_;
};

}  // namespace aerolith
