#pragma once

#include <functional>
#include <string>
#include <vector>

#include "executor/catalog/catalog_store.h"
#include "executor/statements/catalog_view.h"
#include "parser/ast/object.h"
#include "parser/ast/setting.h"
#include "parser/parser.h"
#include "planner/physical/plan_fwd.h"
#include "txn/node_storage.h"

namespace aerolith {

class InternalQueries;
class PushTarget;
class RowIdSource;
class TransactionCounts;
class WorkerPool;
struct ExecContext;
struct JobOrigin;

/// What SET or RESET is to do for other sessions.
struct SettingChange {
    std::string name;
    std::optional<std::string> value;  ///< nothing: RESET
};

/// What DDL and utility statements work with. Implemented by the session; lives for one statement.
class StatementContext : public CatalogView {
  public:
    virtual RowIdSource& row_ids() = 0;
    virtual WorkerPool& workers() = 0;
    virtual CatalogStore& store() = 0;
    virtual TransactionCounts& counts() = 0;
    /// Catalog rows changed: `catalog()` is read again, and what other sessions cache is dropped at
    /// commit.
    virtual Status catalog_changed() = 0;
    /// Reads the catalog again, after a wait in which others may have changed it.
    virtual Status refresh_catalog() = 0;

    virtual const std::string& data_directory() = 0;
    virtual Oid session_role() = 0;
    virtual Result<Oid> new_oid() = 0;
    virtual void notice(Diagnostic diagnostic) = 0;
    /// Inside BEGIN (or a string of several statements).
    virtual bool in_transaction_block() = 0;
    /// The statement is all of its transaction: it may commit on its way.
    virtual bool is_whole_transaction() = 0;
    /// Undoes what `work` has done to the catalog, with its locks; the client hears of none of its
    /// notices.
    virtual Status try_out(const std::function<Status()>& work) = 0;
    /// Changes the catalog, as it is now, in a transaction beside the statement's own. `cancel`:
    /// ends its waits; nullptr: nothing does, unless they take long.
    using CatalogChange =
        std::function<Status(const Catalog& now, CatalogStore& store, Transaction& transaction)>;
    virtual Status commit_beside(const CatalogChange& change, CancelToken* cancel) = 0;
    /// Commits what the statement has done so far, and goes on in a new READ COMMITTED transaction.
    /// REQUIRES: !in_transaction_block().
    virtual Status next_transaction() = 0;
    /// The same, but what has been done since the last one is undone.
    virtual Status restart_transaction() = 0;
    /// Runs a planned statement to its end; its rows are pushed into `target`. Gives the number of
    /// rows that it has changed. REQUIRES: its tables are locked.
    virtual Result<std::uint64_t> run_plan(const PhysicalPlanPtr& plan, PushTarget& target) = 0;
    /// For expressions, and for who reads and writes rows without a plan.
    virtual std::unique_ptr<ExecContext> make_exec_context() = 0;
    virtual InternalQueries& internal_queries() = 0;
    /// The schema of the session's temporary relations, made when there is none.
    virtual Result<Oid> temporary_schema() = 0;
    /// After commit: forget a dropped sequence's state.
    virtual void forget_sequence_on_commit(Oid sequence, std::uint32_t generation) = 0;
    /// Fails as the statement would; changes nothing in this session.
    virtual Result<SettingChange> read_setting(const ast::SetStatement& statement) = 0;
    /// CURRENT_USER, until it is called again.
    virtual void become(Oid role) = 0;
    /// What does not let the session change its role, as an error calls it; empty: nothing.
    virtual std::string_view& role_pinned_by() = 0;
    /// Returns the roles that chose this snapshot with AS OF SYSTEM TIME in the transaction.
    virtual std::vector<Oid> history_readers(Timestamp snapshot) = 0;
    /// How often the transaction has changed a setting; those behind so many changes can be undone.
    virtual std::size_t setting_changes() = 0;
    virtual void undo_settings(std::size_t kept) = 0;
    /// Of a job that the statement begins.
    virtual JobOrigin job_origin() = 0;
    /// Sessions connected to a database.
    virtual int sessions_in(Oid database) = 0;
    /// Signals them to end. Fails with 42501, and ends none, unless the current role may end all.
    virtual Status terminate_sessions_in(Oid database) = 0;

    /// Fails when the body of a function cannot be read (check_function_bodies).
    virtual Status check_routine(const FunctionDescriptor& function) = 0;

    /// To reshape a table. False: an unfinished statement of the session works with it as it is.
    virtual bool take_table(Oid table) = 0;

    void notice(Severity severity, std::string message) {
        Diagnostic diagnostic;
        diagnostic.severity = severity;
        diagnostic.state =
            severity == Severity::kWarning ? SqlState::kWarning : SqlState::kSuccessfulCompletion;
        diagnostic.message = std::move(message);
        notice(std::move(diagnostic));
    }
};

/// Runs a statement and gives its command tag.
using UtilityHandler = Result<std::string> (*)(const ast::Statement& statement,
                                               StatementContext& context);

/// Null: not a statement of this list (queries, transactions, cursors and settings are the
/// session's).
UtilityHandler find_utility(ast::StatementKind kind);

}  // namespace aerolith
