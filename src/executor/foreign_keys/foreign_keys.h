#pragma once

#include <memory>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "executor/foreign_keys/event_queue.h"

namespace aerolith {

class PushTarget;
struct ExecContext;
struct StatementChanges;
struct TriggerBatch;
struct TriggerCall;

/// The result of firing a trigger.
struct TriggerOutcome {
    bool was_called = false;  // false if its WHEN condition did not hold
    std::optional<std::vector<Value>> row;
};

/// Runs the SQL statements that the executor generates for constraints and triggers, in the transaction of the current
/// statement.
class InternalQueries {
  public:
    virtual ~InternalQueries() = default;
    virtual const Catalog& catalog() = 0;
    /// Returns an expression of `table` as SQL for these queries.
    virtual Result<std::string> sql_of(const BoundTree& tree, const RelationDescriptor& table) = 0;
    /// Locks the constraint's tables, waiting for concurrent DDL, and refreshes the descriptors in `use`. Returns false
    /// if the constraint has been dropped.
    virtual Result<bool> hold(ForeignKeyUse& use) = 0;
    /// Runs a check or an action of a foreign key as the owner of `table`, with that role's
    /// privileges, on all rows of the table. Returns the number of rows returned or changed. Sees
    /// everything committed and all writes so far. Only pg_catalog is searched for names.
    virtual Result<std::uint64_t> run_as_owner(const RelationDescriptor& table,
                                               std::string_view sql,
                                               std::vector<Value> parameters) = 0;
    /// Like run_as_owner(), for a query with a locking clause. Returns whether it found a row. Above READ COMMITTED,
    /// only rows visible in the transaction's snapshot count.
    virtual Result<bool> finds_and_locks(const RelationDescriptor& table, std::string_view sql,
                                         std::vector<Value> parameters) = 0;
    /// Runs a SELECT that validates a constraint, as the current role. It may read all of `tables`;
    /// any other object is checked as usual. Returns the number of rows. The caller must not show
    /// `first_row` to a role that may not read it.
    virtual Result<std::uint64_t> inspect(std::vector<Oid> tables, std::string_view sql,
                                          std::vector<Value> parameters,
                                          std::vector<Value>* first_row = nullptr) = 0;
    /// Runs an AS OF SYSTEM TIME subquery of the statement `outer` and pushes its rows to `target`. The subquery sees
    /// none of the transaction's writes.
    virtual Status run_past(const HistoricalQuery& query, const ExecContext& outer,
                            PushTarget& target) = 0;
    /// Calls `work`. Inside the action of a foreign key whose owner the caller cannot become, only
    /// pg_catalog is searched meanwhile, so that the caller's functions cannot run as the owner.
    virtual Status with_safe_search_path(const std::function<Status()>& work) = 0;
    /// Locks `key` until the end of the transaction, waiting for any other transaction that holds it.
    virtual Status claim(std::string_view key) = 0;
    /// Removes and returns the events queued by the internal statements run so far. They are processed after the events
    /// that are already pending.
    virtual EventQueue take_events() = 0;
    /// Returns true if checks of this constraint are deferred to the end of the transaction.
    virtual bool is_deferred(const ConstraintDescriptor& constraint) = 0;
    /// Returns whether a change of the table's rows has left a deferred check or trigger.
    virtual bool has_deferred_events(Oid table) = 0;
    /// Queues the event for the end of the transaction. Fails with SQLSTATE 42501 in a security-restricted operation,
    /// because the event would then run with the caller's role.
    virtual Status defer(ForeignKeyEvent event) = 0;
    /// Returns true if an error message may reveal the values of these columns to the current user.
    virtual bool may_show(Oid relation, std::span<const std::int16_t> columns) = 0;
    /// Calls the trigger's function if its WHEN holds.
    virtual Result<TriggerOutcome> fire(const TriggerCall& call) = 0;
    /// Implements Triggers::before_rows_batched(). Uses the rows `before` and `after`, not those in `call`.
    virtual Chunk fire_batched(const TriggerCall& call, const Chunk* before,
                               const Chunk& after) = 0;
    virtual bool is_deferred(const TriggerDescriptor& trigger) = 0;

    /// The changes of the statement whose foreign key actions run now; the actions add to them.
    std::shared_ptr<StatementChanges> trigger_state;
    /// The batch of the outermost statement whose triggers are firing. Null on the leader.
    TriggerBatch* trigger_batch = nullptr;
};

/// Returns "OPERATOR(schema.name)" for generated SQL that compares values of these types: the
/// operator of an extension's type, or else the built-in one. No user can substitute another.
std::string qualified_operator(std::string_view name, Type left, Type right,
                               const Catalog& catalog);

/// Runs the foreign key checks, referential actions and AFTER triggers queued by a statement. Call at the end of the
/// statement. Deferred events are moved to the transaction.
Status process_statement_events(ExecContext& context);
/// Processes one event. `at_commit` is true for the check of a deferred constraint.
Status process_constraint_event(const ForeignKeyEvent& event, InternalQueries& queries,
                                const FormatSettings& settings, bool at_commit);

/// Validates a new constraint against the existing rows. Fails with SQLSTATE 23503 for a foreign key, 23505 for a
/// deferrable unique key and 23P01 for an exclusion constraint.
Status verify_foreign_key(const ForeignKeyUse& use, InternalQueries& queries,
                          const FormatSettings& settings);

}  // namespace aerolith
