#pragma once

#include <optional>

#include "executor/context.h"
#include "executor/expression/slices.h"
#include "executor/triggers/trigger_call.h"

namespace aerolith {

/// The old and new rows that AFTER triggers read as transition tables.
struct TransitionRows;

/// The rows that a statement and its foreign key actions together insert, update or delete in one table; there is one
/// TableChange per operation. Statement-level triggers fire once per TableChange, with all of its rows.
struct TableChange {
    std::shared_ptr<TransitionRows> rows;
    bool has_begun = false;    ///< the BEFORE STATEMENT triggers have fired
    std::uint64_t ending = 0;  ///< counts AFTER STATEMENT requests; only the last one fires
    bool is_closed = false;    ///< a trigger has read the rows, so later rows start a new change
};

/// The TableChanges of one statement, including its foreign key actions.
struct StatementChanges {
    std::map<std::pair<Oid, std::uint8_t>, std::shared_ptr<TableChange>> by_table_and_operation;
};

/// A queued AFTER trigger, to be fired at the end of the statement or transaction.
struct TriggerEvent {
    RelationPtr table;
    Oid trigger = kInvalidOid;
    std::uint8_t operation = 0;
    std::vector<std::int16_t> row;  // attnum of each column of the chunks
    /// The old and new row are row `at` of these chunks. A chunk is null if the operation has no such row.
    std::shared_ptr<const Chunk> before, after;
    std::size_t at = 0;
    std::shared_ptr<TableChange> change;  // null for a row trigger without transition tables
    std::uint64_t ending = 0;             // TableChange::ending when it was queued

    /// The role and the search path of the statement that has deferred the event.
    struct Caller {
        Oid role = kInvalidOid;
        std::string search_path;
    };
    std::shared_ptr<const Caller> caller = nullptr;  // null unless the event is deferred
};

/// Fires or queues the triggers of a table that a statement modifies. Chunks hold the live columns.
class Triggers {
  public:
    using Operation = std::uint8_t;  // TriggerDescriptor::kInsert ...

    /// `row` gives the attnum of each chunk column. `root` is the table named in the statement if its transition tables
    /// must capture the rows of its child tables, and otherwise null.
    Triggers(const RelationPtr& table, std::vector<std::int16_t> row, ExecContext& context,
             RelationPtr root = nullptr);

    bool empty() const { return triggers_.empty(); }
    /// Sets the assigned columns. Generated columns that read them count as updated too.
    void set_updated(std::vector<std::int16_t> columns);
    /// Returns true if an UPDATE can change the column, because it was passed to set_updated(), is generated from such
    /// a column, or a BEFORE trigger runs.
    bool may_change(std::int16_t column) const;
    /// Returns true if a BEFORE ROW trigger fires for the operation, so rows must be processed one at a time.
    bool fires_before(Operation operation) const { return any_fires('b', true, operation); }
    /// Returns true if an AFTER ROW trigger fires for the operation.
    bool fires_after(Operation operation) const { return any_fires('a', true, operation); }
    /// Returns true if a WHEN condition needs system columns. The rows that the caller passes as OLD, and to after_rows()
    /// as NEW, must then end with their kSystemColumns.
    bool needs_system_columns() const;
    /// Fires the BEFORE ROW (for a view, INSTEAD OF) triggers for single-row chunks, and may modify `after`. Returns
    /// false if a trigger skips the row.
    Result<bool> before_row(Operation operation, const Chunk* before, Chunk* after);
    /// Returns true if before_rows_batched() is worth trying for this many rows.
    bool may_batch(std::size_t rows) const { return rows > 1 && is_quiet_; }
    /// Fires the BEFORE ROW triggers for many rows at once, as long as the triggers only compute a new row: they have
    /// no side effects and cannot observe that earlier rows are still unwritten. Returns the resulting rows for the
    /// leading rows that could be handled this way. The caller must pass the remaining rows to before_row().
    Chunk before_rows_batched(Operation operation, const Chunk* before, const Chunk& after);
    using QueueConstraints = std::function<Status(std::size_t row)>;
    /// Queues the AFTER ROW triggers for the end of the statement. The rows are added to the transition tables of
    /// operation `of_statement`. `queue_constraints` queues the constraint events of one row, if fires_after(). As in
    /// PostgreSQL, a row's constraint events take the place of triggers named RI_ConstraintTrigger in the firing order.
    Status after_rows(Operation operation, const Chunk* before, const Chunk* after,
                      Operation of_statement, const QueueConstraints& queue_constraints = {});
    /// Fires the BEFORE STATEMENT triggers, once per TableChange.
    Status before_statement(Operation operation);
    /// Queues the AFTER STATEMENT triggers.
    Status after_statement(Operation operation);

  private:
    bool fires(const TriggerDescriptor& trigger, char timing, bool each_row,
               Operation operation) const;
    TriggerCall call_for(Operation operation) const;
    std::shared_ptr<TableChange> change_of(Operation operation);
    /// Returns null unless a trigger has transition tables.
    std::shared_ptr<TableChange> change_with_rows(Operation operation);
    bool any_fires(char timing, bool each_row, Operation operation) const;

    RelationPtr table_, root_;
    std::vector<std::int16_t> row_;
    ExecContext& context_;
    std::vector<const TriggerDescriptor*> triggers_;  // those that are enabled
    std::vector<std::int16_t> updated_;
    bool is_quiet_ = true;  // before_rows_batched() has never had to stop early
};

const TriggerDescriptor& trigger_of(const TriggerEvent& event);
/// Returns "INSERT", "UPDATE", "DELETE" or "TRUNCATE".
std::string_view operation_name(std::uint8_t operation);
/// Returns the fields of a trigger's OLD and NEW records, for the attnums in `row`.
std::vector<RowTypeField> trigger_fields(const RelationDescriptor& table,
                                         const std::vector<std::int16_t>& row);
/// Fires a queued AFTER trigger. A statement trigger is skipped if a later event for the same TableChange supersedes
/// it.
Status fire_trigger(const TriggerEvent& event, InternalQueries& queries,
                    LaterTriggerCalls* later = nullptr);

}  // namespace aerolith
