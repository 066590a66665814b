#pragma once

#include <functional>
#include <string>
#include <vector>

#include "ddl/catalog/catalog_store.h"
#include "ddl/catalog/catalog_view.h"
#include "ddl/errors.h"
#include "parser/ast/object.h"
#include "parser/ast/setting.h"
#include "parser/parser.h"
#include "planner/physical/plan_fwd.h"
#include "txn/node/node_storage.h"

namespace aerolith {

class InternalQueries;
class PushTarget;
class RowIdSource;
class TransactionCounts;
class WorkerPool;
struct Disclosure;
struct ExecContext;
struct ExtensionScript;
struct JobOrigin;
struct RelationAccess;

/// A validated SET or RESET that is stored in the catalog for other sessions to apply.
struct SettingChange {
    std::string name;
    std::optional<std::string> value;  ///< nullopt for RESET
};

/// A utility statement that has just run.
struct FinishedDefinition {
    ast::StatementKind kind;
    std::string_view text;
    std::size_t first_change = 0;  ///< the size of CatalogStore::changes() at its start
    CommandId first_command = 0;   ///< Snapshot::visible_before at its start
};

/// The services that DDL and utility statements use. Implemented by the session. An instance lives for one statement.
class StatementContext : public CatalogView {
  public:
    virtual RowIdSource& row_ids() = 0;
    virtual WorkerPool& workers() = 0;
    virtual CatalogStore& store() = 0;
    virtual TransactionCounts& counts() = 0;
    /// Must be called after changing catalog rows. Reloads catalog(), and invalidates other sessions' cached catalogs
    /// at commit.
    virtual Status catalog_changed() = 0;
    /// Reloads the catalog. Call it after a lock wait, during which other transactions may have changed it.
    virtual Status refresh_catalog() = 0;

    /// Stores a descriptor and calls catalog_changed().
    Status save(const auto& descriptor) {
        TRY(store().put(descriptor));
        return catalog_changed();
    }
    /// Locks a relation and reloads the catalog. Returns the relation's latest descriptor, or null if it was dropped.
    Result<RelationPtr> lock_latest(Oid relation, RelationLockMode mode) {
        TRY(transaction().lock_relation(relation, mode));
        TRY(refresh_catalog());
        return catalog().relation(relation);
    }
    virtual const std::string& data_directory() = 0;
    virtual Oid session_role() = 0;
    virtual Result<Oid> new_oid() = 0;
    virtual void notice(Diagnostic diagnostic) = 0;
    /// Returns true inside BEGIN ... COMMIT or a multi-statement query string.
    virtual bool in_transaction_block() = 0;
    /// Returns true if the statement is the only one in its transaction, so that it may commit midway.
    virtual bool is_sole_statement() = 0;
    /// Runs `work` as a dry run: rolls back its catalog changes, releases its locks and suppresses its notices.
    virtual Status dry_run(const std::function<Status()>& work) = 0;
    /// A change to the latest catalog, passed to commit_separately().
    using CatalogChange =
        std::function<Status(const Catalog& now, CatalogStore& store, Transaction& transaction)>;
    /// Applies `change` and commits it in a separate transaction, independent of the statement's. `cancel` interrupts
    /// its waits. If `cancel` is nullptr, they end only by timeout.
    virtual Status commit_separately(const CatalogChange& change, CancelToken* cancel) = 0;
    /// Commits the statement's work so far and continues in a new READ COMMITTED transaction. REQUIRES:
    /// !in_transaction_block().
    virtual Status next_transaction() = 0;
    /// Like next_transaction(), but rolls the current transaction back instead of committing it.
    virtual Status restart_transaction() = 0;
    /// Runs a plan to completion and pushes its result rows into `target`. Returns the number of rows changed.
    /// REQUIRES: the plan's tables are locked.
    virtual Result<std::uint64_t> run_plan(const PhysicalPlanPtr& plan, PushTarget& target) = 0;
    /// Returns a context for evaluating expressions and for reading or writing rows without a plan.
    virtual std::unique_ptr<ExecContext> make_exec_context() = 0;
    virtual InternalQueries& internal_queries() = 0;
    /// Returns the session's temporary schema, creating it if necessary.
    virtual Result<Oid> temporary_schema() = 0;
    /// Discards the state of a dropped or restarted sequence once the transaction commits.
    virtual void discard_sequence_on_commit(Oid sequence, std::uint32_t generation) = 0;
    /// Validates a SET or RESET statement without applying it to this session. Fails as executing it would.
    virtual Result<SettingChange> read_setting(const ast::SetStatement& statement) = 0;
    /// Returns whether the server has a built-in setting with this name.
    virtual bool is_setting(std::string_view name) = 0;
    /// Sets CURRENT_USER to `role` until the next call.
    virtual void become(Oid role) = 0;
    /// Returns the kind of operation that forbids the session to change its role, as worded in errors (e.g.
    /// "security-definer function"), or an empty string if there is none. ScopedRoleSwitch assigns to the returned
    /// reference.
    virtual std::string_view& role_restriction() = 0;
    /// Returns the roles that have selected `snapshot` with AS OF SYSTEM TIME in the current transaction.
    virtual std::vector<Oid> history_readers(Timestamp snapshot) = 0;
    /// Returns the number of setting changes in this transaction so far, for use with undo_settings().
    virtual std::size_t setting_changes() = 0;
    /// Undoes the transaction's setting changes except for the first `kept`, an earlier result of setting_changes().
    virtual void undo_settings(std::size_t kept) = 0;
    /// Returns the JobOrigin to store in the record of a job that this statement starts.
    virtual JobOrigin job_origin() = 0;
    /// Returns the beginning of the running statement if another process has sent it through the Unix socket, and no
    /// routine is running. Otherwise returns an empty string.
    virtual std::string local_client_statement() = 0;
    /// Returns the number of sessions connected to `database`.
    virtual int sessions_in(Oid database) = 0;
    /// Returns how many of them this node can terminate. In byzantine mode with organizations, these are only its own.
    virtual int controlled_sessions_in(Oid database) = 0;
    /// Signals the controlled_sessions_in() `database` to terminate. Fails with 42501, and terminates none, unless the
    /// current role may terminate all sessions of the database.
    virtual Status terminate_sessions_in(Oid database) = 0;

    /// Validates the body of a routine, subject to check_function_bodies.
    virtual Status check_routine(const FunctionDescriptor& function) = 0;
    /// Runs the statements of an extension's script and discards their rows. Fails with 0A000 for transaction control.
    virtual Status run_script(std::string_view sql) = 0;
    /// Returns the state of the running extension script, or null. The installer assigns to the returned reference.
    ExtensionScript*& extension_script() { return extension_script_; }
    /// Returns the table to which an insert is adding a partition, or kInvalidOid. The caller assigns to the reference.
    Oid& growing_table() { return growing_table_; }
    /// The tables that a statement would rewrite, each with its pg_event_trigger_table_rewrite_reason().
    using PlannedRewrites = std::vector<std::pair<Oid, int>>;
    /// Returns null, except in a dry run in which ALTER TABLE lists its rewrites here and leaves the rows alone.
    PlannedRewrites*& planned_rewrites() { return planned_rewrites_; }

    /// Reserves the table within this session for a change of its definition or storage. Returns false if an unfinished
    /// statement of the session is using the table.
    virtual bool claim_table_for_ddl(Oid table) = 0;
    /// Writes the audit records of accesses that are about to happen, or of their denial. `allowed` is the result of
    /// their privilege checks. Returns it, or the error that prevented the records.
    virtual Status report_access(std::span<const RelationAccess> accesses, Status allowed) = 0;
    /// Writes the audit records of values that are about to leave. Call disclose(), which also applies the masks.
    virtual Status report_disclosures(std::span<const Disclosure> disclosures) = 0;
    /// Notes that the errors and notices of the rest of the statement can quote rows of `table`. Call expose_rows().
    virtual void note_scanned(const RelationPtr& table) = 0;
    /// Records in this database's ledger that the transaction deletes the ledger of `database`.
    virtual Status before_drop_database(const DatabaseDescriptor& database) = 0;

    /// Sends a notice or warning with the default SQLSTATE of its severity.
    void notice(Severity severity, std::string message) {
        const SqlState state =
            severity == Severity::kWarning ? SqlState::kWarning : SqlState::kSuccessfulCompletion;
        notice({.severity = severity, .state = state, .message = std::move(message)});
    }
    template <class First, class... Rest>
    void notice(Severity severity, fmt::format_string<First, Rest...> text, First&& first,
                Rest&&... rest) {
        notice(severity,
               fmt::format(text, std::forward<First>(first), std::forward<Rest>(rest)...));
    }
    /// Implements IF EXISTS and IF NOT EXISTS: returns `failure` or, if `skips` is true, sends its message as a notice.
    Status skip_or_fail(bool skips, Error failure) {
        if (!skips) return failure;
        notice(Severity::kNotice, failure.message() + ", skipping");
        return {};
    }

  private:
    ExtensionScript* extension_script_ = nullptr;
    PlannedRewrites* planned_rewrites_ = nullptr;
    Oid growing_table_ = kInvalidOid;
};

/// Executes a utility statement and returns its command tag.
using UtilityHandler = Result<std::string> (*)(const ast::Statement& statement,
                                               StatementContext& context);

/// Returns the handler for a statement kind, or nullptr if it has none. The session itself executes queries and
/// transaction, cursor and setting statements.
UtilityHandler find_utility(ast::StatementKind kind);

}  // namespace aerolith
