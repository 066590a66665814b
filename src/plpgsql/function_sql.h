#pragma once

#include <map>
#include <memory>
#include <string>
#include <vector>

#include "executor/expression/evaluator.h"
#include "planner/bind/coerce.h"
#include "planner/bind/variables.h"
#include "plpgsql/extra_checks.h"
#include "plpgsql/scalar_tree.h"
#include "portal/client.h"
#include "portal/portal.h"
#include "types/user_defined/user_defined_type.h"

namespace aerolith {

class CatalogView;
namespace plpgsql {
class CallFrame;
}

/// A bound expression that reads only variables, prepared for repeated evaluation. Reentrant, so that recursive
/// functions can share it.
class PreparedExpression {
  public:
    explicit PreparedExpression(std::shared_ptr<const Expr> expr);
    /// Evaluates the expression. If `reads_as_caller`, the routines that it calls use the calling statement's snapshot;
    /// otherwise they use a new one.
    Result<Value> evaluate(class FunctionSql& sql, const std::vector<Value>& variables,
                           bool reads_as_caller = true);
    /// Returns the compiled form of the expression, or nullptr if it has not been or cannot be compiled.
    ScalarTree* scalar_tree();

  private:
    struct Instance {
        std::uint64_t epoch = 0;
        std::unique_ptr<ExecContext> context;
        EvaluatorPtr evaluator;
    };
    std::shared_ptr<const Expr> expr_;
    bool calls_routines_ = false;
    bool is_volatile_ = false;
    std::vector<Instance> idle_;
    std::size_t runs_ = 0;
    std::shared_ptr<ScalarTree> tree_;
};

/// The interface through which stored routines run SQL inside the calling statement, like PostgreSQL's SPI. Each
/// session has one.
class FunctionSql {
  public:
    /// `catalog` is a reference to the session's pointer to its current catalog.
    FunctionSql(CatalogView& session, const CatalogPtr& catalog)
        : session_(session), catalog_(catalog) {}
    virtual ~FunctionSql() = default;

    EvalContext& eval();
    const Catalog& catalog() { return catalog_ ? *catalog_ : resume_catalog(); }
    BindEnvironment bind_environment();
    /// Returns a number that changes with each transaction. Execution state from another epoch is invalid.
    virtual std::uint64_t epoch() const = 0;

    /// Fails while triggers run speculatively for a batch of rows (Triggers::before_rows_batched()). Call it before any
    /// operation that has side effects or reads table rows.
    Status check_not_speculative() const;
    /// True while BEFORE ROW triggers run speculatively for a batch of rows, and must have no side effects.
    bool is_quiet = false;
    /// The innermost running routine or statement of a routine, or null.
    const plpgsql::CallFrame* call_stack = nullptr;

    /// Returns the optional checks that the session has enabled.
    virtual plpgsql::ExtraChecks extra_checks() const = 0;
    /// Returns `finding` or sends it as a warning, as the settings specify. REQUIRES: `check` is enabled.
    Status report(plpgsql::ExtraCheck check, Error finding);

    /// Parses and plans exactly one statement; fails with 42601 otherwise. If `wanted` is set, the only result column
    /// is converted to that type.
    virtual Result<PreparedPtr> prepare(const std::string& text, Variables& variables,
                                        Type wanted = {}) = 0;
    /// Plans a statement of a SQL-standard function body.
    virtual Result<PreparedPtr> prepare(const StoredTree& statement, Variables& variables) = 0;
    /// A trigger's WHEN condition or a domain's check, and the routines that it calls.
    struct Condition {
        std::shared_ptr<PreparedExpression> expression;
        std::vector<RoutinePtr> routines;
    };
    /// Prepares a trigger's WHEN condition or a domain's check. Its variables are the live columns of OLD followed by
    /// those of NEW, or the domain's VALUE.
    virtual Result<Condition> prepare_condition(const BoundTree& tree,
                                                const RelationDescriptor& table) = 0;
    /// Returns true if the plan was made for the current catalog, role and search path.
    bool is_current(const Prepared& prepared);
    /// Returns the expression of a SELECT that consists of a single expression over variables, or nullptr for any other
    /// statement.
    static std::shared_ptr<const Expr> simple_expression(const Prepared& prepared);
    virtual std::unique_ptr<ExecContext> expression_context() = 0;

    /// Calls a routine for one row and converts its result to the type `result`. Moves from `arguments`.
    virtual Result<Value> call(const Routine& routine, std::span<Value> arguments, Type result) = 0;

    /// Tables that a statement may read by name, such as transition tables, keyed by their number.
    using RowsByNumber = std::map<std::uint32_t, CteSource*>;
    virtual Result<std::uint64_t> run(Prepared& prepared, const std::vector<Value>& variables,
                                      bool reads_as_caller, PushTarget& target,
                                      const RowsByNumber* rows = nullptr,
                                      LaterRuns* later = nullptr) = 0;
    /// Returns whether run() gains from the values of `later` runs.
    virtual bool batches_statements() const = 0;
    /// Runs `sql` as a read-only query that sees the same data as the current statement, and passes each chunk of its
    /// result to `each`. Returns false if the result's column types differ from `columns`. If `columns` is empty,
    /// returns false only for a statement that is not a query.
    Result<bool> read(std::string_view sql, std::span<const Oid> columns,
                      const std::function<Status(const Chunk&)>& each);
    /// Runs a utility statement and returns its command tag. Any result rows are sent to `client`.
    virtual Result<std::string> run_utility_statement(Prepared& prepared, Variables& names,
                                                      const std::vector<Value>& variables,
                                                      Client& client) = 0;
    /// Returns and clears the positions of the output arguments of the CALL that has just run, in order.
    std::vector<std::size_t> call_outputs();
    void set_call_outputs(std::vector<std::size_t> outputs) { call_outputs_ = std::move(outputs); }
    /// Opens a cursor over the query with the given variable values, and returns its name. Generates a name if `name`
    /// is empty. `is_positioned` makes the cursor usable in WHERE CURRENT OF. Fails with 42P03 if the name is in use.
    virtual Result<std::string> open(PreparedPtr prepared, std::vector<Value> variables,
                                     std::string name, std::optional<bool> scroll,
                                     bool is_positioned, const RowsByNumber& transition_tables) = 0;
    /// Keeps the cursor of a FOR loop readable after the procedure commits or rolls back.
    virtual void keep_beyond_transaction(const std::string& cursor) = 0;
    virtual Result<Chunk> fetch(const std::string& cursor, std::uint64_t rows) = 0;
    virtual Status close(const std::string& cursor) = 0;
    /// The result of FETCH or MOVE.
    struct Fetched {
        std::vector<RowTypeField> fields;
        std::optional<std::vector<Value>> row;  // the first row, if any
        std::uint64_t count = 0;
    };
    virtual Result<Fetched> move(const std::string& cursor, std::string_view verb,
                                 const std::string& direction) = 0;

    /// Returns a Coercer that uses the casts of the current catalog.
    Coercer coercer(ParameterTypes& parameters);
    /// Converts a value as PL/pgSQL assignment does: by an assignment cast if there is one, and otherwise through text.
    Result<Value> convert(Value value, Type to);
    /// A scope that gives an expression its own snapshot, as if it were a statement. Does nothing unless `is_needed`.
    class OwnSnapshot {
      public:
        OwnSnapshot(FunctionSql& sql, bool is_needed);
        ~OwnSnapshot();
        OwnSnapshot(const OwnSnapshot&) = delete;
        OwnSnapshot& operator=(const OwnSnapshot&) = delete;

      private:
        FunctionSql* sql_ = nullptr;
        std::optional<Snapshot> before_;
    };

    /// Starts a subtransaction and returns its handle. Each must be ended with end_subtransaction(), innermost first.
    virtual std::size_t begin_subtransaction() = 0;
    virtual Status end_subtransaction(std::size_t subtransaction, bool undo) = 0;
    /// Lets the statement continue if statement_timeout has cancelled it. Any other cancellation stays in effect,
    /// because jobs and the memory limit rely on it.
    void dismiss_timeout();
    /// Reports an error that an exception block has intercepted, so that a handler cannot hide a denial.
    virtual void note_caught(const Error& failure) = 0;
    /// Executes COMMIT or ROLLBACK inside a procedure.
    virtual Status end_transaction(bool commit, bool chain) = 0;

  protected:
    /// Runs EXPLAIN or SHOW to completion and pushes the result rows to `target`.
    Result<std::uint64_t> push_utility_rows(Prepared& prepared, const std::vector<Value>& variables,
                                            PushTarget& target);

  private:
    /// Gives the running statement a new snapshot, and returns the snapshot that it had before.
    virtual std::optional<Snapshot> take_own_snapshot() = 0;
    /// Reinstates the snapshot that take_own_snapshot() returned.
    virtual void restore_snapshot(const std::optional<Snapshot>& before) = 0;
    Result<Value> convert_row(const Value& row, Type to);
    const Catalog& resume_catalog();

    CatalogView& session_;
    const CatalogPtr& catalog_;  // null until a session that was idle has used its catalog
    std::map<std::pair<Oid, std::pair<Oid, std::int32_t>>, std::shared_ptr<PreparedExpression>>
        conversions_;
    std::vector<std::size_t> call_outputs_;
    std::uint64_t conversions_catalog_ = 0;   // the catalog number for which conversions_ is valid
    std::vector<RoutinePtr> cast_functions_;  // routines that conversions_ calls
};

}  // namespace aerolith
