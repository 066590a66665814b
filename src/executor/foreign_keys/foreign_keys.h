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

/// What became of a row that a trigger was asked about.
struct TriggerOutcome {
    bool was_called = false;  // its WHEN may not hold
    std::optional<std::vector<Value>> row;
};

/// Statements the system runs for itself, within the transaction of the one being run.
class InternalQueries {
  public:
    virtual ~InternalQueries() = default;
    virtual const Catalog& catalog() = 0;
    /// Returns an expression of `table` as SQL for these queries.
    virtual Result<std::string> sql_of(const BoundTree& tree, const RelationDescriptor& table) = 0;
    /// Waits for who changes the constraint's tables, and puts in place what they are now. False:
    /// there is no such constraint any more.
    virtual Result<bool> hold(ForeignKeyUse& use) = 0;
    /// Runs a check or an action of a foreign key as the owner of `table`, with that role's
    /// privileges, on all rows of the table. Returns the number of rows returned or changed. Sees
    /// everything committed and all writes so far. Only pg_catalog is searched for names.
    virtual Result<std::uint64_t> run_as_owner(const RelationDescriptor& table,
                                               std::string_view sql,
                                               std::vector<Value> parameters) = 0;
    /// The same for a query that locks what it finds: returns whether it found a row, above READ
    /// COMMITTED among those that the transaction sees.
    virtual Result<bool> finds_and_locks(const RelationDescriptor& table, std::string_view sql,
                                         std::vector<Value> parameters) = 0;
    /// Runs a SELECT that validates a constraint, as the current role. It may read all of `tables`;
    /// any other object is checked as usual. Returns the number of rows. The caller must not show
    /// `first_row` to a role that may not read it.
    virtual Result<std::uint64_t> inspect(std::vector<Oid> tables, std::string_view sql,
                                          std::vector<Value> parameters,
                                          std::vector<Value>* first_row = nullptr) = 0;
    /// `outer`: of the statement that it stands in. It sees none of the transaction's writes.
    virtual Status run_past(const PastQuery& query, const ExecContext& outer,
                            PushTarget& target) = 0;
    /// Calls `work`. Inside the action of a foreign key whose owner the caller cannot become, only
    /// pg_catalog is searched meanwhile, so that the caller's functions cannot run as the owner.
    virtual Status with_safe_search_path(const std::function<Status()>& work) = 0;
    /// Waits for who has claimed the key, until the end of the transaction.
    virtual Status claim(std::string_view key) = 0;
    /// What the statements run so far mean for foreign keys: settled behind what is settled now.
    virtual EventQueue take_events() = 0;
    /// Whether checks of this constraint wait for the end of the transaction.
    virtual bool is_deferred(const ConstraintDescriptor& constraint) = 0;
    /// Returns whether a change of the table's rows has left a deferred check or trigger.
    virtual bool has_deferred_events(Oid table) = 0;
    /// Fails with 42501 in a security-restricted operation: the caller's role would run the event.
    virtual Status defer(ForeignKeyEvent event) = 0;
    /// Whether an error may tell the user what is in these columns of a table.
    virtual bool may_show(Oid relation, std::span<const std::int16_t> columns) = 0;
    /// Calls the trigger's function if its WHEN holds.
    virtual Result<TriggerOutcome> fire(const TriggerCall& call) = 0;
    /// See Triggers::before_quietly(). The rows are these, not those of `call`.
    virtual Chunk fire_quietly(const TriggerCall& call, const Chunk* before,
                               const Chunk& after) = 0;
    virtual bool is_deferred(const TriggerDescriptor& trigger) = 0;

    /// The changes of the statement whose foreign key actions run now; the actions add to them.
    std::shared_ptr<StatementChanges> trigger_state;
    /// Of the outermost statement whose triggers fire now; null at the leader.
    TriggerBatch* trigger_batch = nullptr;
};

/// Returns "OPERATOR(schema.name)" for generated SQL that compares values of these types: the
/// operator of an extension's type, or else the built-in one. No user can substitute another.
std::string qualified_operator(std::string_view name, Type left, Type right,
                               const Catalog& catalog);

/// Checks and actions of the statement's changes, at its end; those that wait go to the
/// transaction.
Status settle_foreign_keys(ExecContext& context);
/// One event; `at_commit`: of a deferred constraint.
Status settle_foreign_key(const ForeignKeyEvent& event, InternalQueries& queries,
                          const FormatSettings& settings, bool at_commit);

/// 23503, or 23505 of a deferrable key, when rows that exist break the constraint.
Status verify_foreign_key(const ForeignKeyUse& use, InternalQueries& queries,
                          const FormatSettings& settings);

}  // namespace aerolith
