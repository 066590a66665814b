#pragma once

#include <memory>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "executor/foreign_keys/event_queue.h"
#include "planner/bind/stored/embedded_expressions.h"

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
    /// Returns the name or expression of a column of an index of `table`, for an error message.
    virtual Result<std::string> describe_key(const IndexColumn& key,
                                             const RelationDescriptor& table) = 0;
    /// Locks the constraint's tables, waiting for concurrent DDL, and refreshes the descriptors in `use`. Returns false
    /// if the constraint has been dropped.
    virtual Result<bool> hold(ForeignKeyUse& use) = 0;
    /// Runs `sql`, a foreign key's check or referential action, as the owner of `table`, with that role's privileges
    /// and on all rows of the table. Returns the number of rows returned or changed. Sees all committed data and the
    /// transaction's own writes. Only pg_catalog is searched for names.
    virtual Result<std::uint64_t> run_as_owner(const RelationDescriptor& table,
                                               std::string_view sql,
                                               std::vector<Value> parameters) = 0;
    /// Like run_as_owner(), for a query with a locking clause. Returns whether it found a row. Above READ COMMITTED,
    /// only rows visible in the transaction's snapshot count. `is_by_row_key` means that the query compares exactly the
    /// table's key columns.
    virtual Result<bool> finds_and_locks(const RelationDescriptor& table, std::string_view sql,
                                         std::vector<Value> parameters, bool is_by_row_key) = 0;
    /// Runs a SELECT that validates a constraint, as the current role, and returns its number of rows. The query may
    /// read `tables` without privileges; any other object is checked as usual. `first_row`, if set, receives the first
    /// row, which the caller must not show to a role that may not read it. `embedded` has the stored expressions that
    /// `sql` evaluates.
    virtual Result<std::uint64_t> inspect(std::vector<Oid> tables, std::string_view sql,
                                          std::vector<Value> parameters,
                                          std::vector<Value>* first_row = nullptr,
                                          const EmbeddedExpressions& embedded = {}) = 0;
    /// Like inspect(), but returns whether the query finds a row in the transaction's snapshot.
    virtual Result<bool> finds_in_snapshot(Oid table, std::string_view sql,
                                           std::vector<Value> parameters,
                                           const EmbeddedExpressions& embedded) = 0;
    /// Runs an AS OF SYSTEM TIME subquery of the statement `outer` and pushes its rows to `target`. The subquery sees
    /// none of the transaction's writes.
    virtual Status run_past(const HistoricalQuery& query, const ExecContext& outer,
                            PushTarget& target) = 0;
    /// Calls `work`. If a foreign key action is running as a table owner that the invoking role cannot SET ROLE to, the
    /// search path is restricted to pg_catalog meanwhile, so that the invoking role's functions cannot run as the
    /// owner.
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
    virtual Status defer(DeferredEvent event) = 0;
    /// Returns true if an error message may reveal the values of these columns to the current user.
    virtual bool may_show(Oid relation, std::span<const std::int16_t> columns) = 0;
    /// Calls the trigger's function if its WHEN condition holds.
    virtual Result<TriggerOutcome> fire(const TriggerCall& call) = 0;
    /// Fires a BEFORE ROW trigger for many rows at once, on behalf of Triggers::before_rows_batched(). Takes the old
    /// and new rows from `before` and `after`, not from `call`.
    virtual Chunk fire_batched(const TriggerCall& call, const Chunk* before,
                               const Chunk& after) = 0;
    virtual bool is_deferred(const TriggerDescriptor& trigger) = 0;
    /// Records that `rows` were written or deleted, in a table with conflict_resolution = last_writer_wins.
    virtual Status stamp_writes(const RelationDescriptor& table, const Chunk& rows) = 0;
    /// Returns the flag that keeps notices from the client. Set it with a ScopedValue.
    virtual bool& notices_muted() = 0;
    /// Calls `work`, which passes the keys of other rows to the functions of the index's user-defined operator classes.
    /// If the current role may not read those keys, notices are muted and the search path is pg_catalog meanwhile, so
    /// that the role cannot substitute its own functions.
    virtual Status with_hidden_keys(const RelationDescriptor& table, const IndexDescriptor& index,
                                    const std::function<Status()>& work) = 0;

    /// The changes, as triggers see them, of the statement whose foreign key actions are running. The actions add their
    /// own changes.
    std::shared_ptr<StatementChanges> trigger_state;
    /// The sequence values reserved for the AFTER triggers of the outermost statement whose triggers are firing. Null
    /// on the leader node.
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
Status process_deferred_event(const DeferredEvent& event, InternalQueries& queries,
                              const FormatSettings& settings, bool at_commit);
/// Returns whether the event can be passed to process_together().
bool can_process_together(const ConstraintEvent& event, const Catalog& catalog);
/// Processes events of one kind and one foreign key with a single statement. Returns false, and changes no row, if the
/// constraint may be violated or a check would have to wait. The caller must then process each event.
Result<bool> process_together(std::span<const ConstraintEvent> events, InternalQueries& queries,
                              const FormatSettings& settings);

/// Validates a new constraint against the existing rows. Fails with SQLSTATE 23503 for a foreign key, 23505 for a
/// deferrable unique key and 23P01 for an exclusion constraint.
Status verify_foreign_key(const ForeignKeyUse& use, InternalQueries& queries,
                          const FormatSettings& settings);
/// Fails with 42501 if the referencing table has a key to check, and the owner of the referenced table lacks the
/// privileges to look it up.
Status check_foreign_key_lookup(const ForeignKeyUse& use, InternalQueries& queries);

/// Returns " COLLATE schema.name" for the collation whose Collation::name is `key`. An empty key means the default.
std::string collate_clause(std::string_view key, const Catalog& catalog);

}  // namespace aerolith
