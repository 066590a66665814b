#pragma once

#include <optional>

#include "executor/context.h"
#include "executor/triggers/trigger_call.h"

namespace aerolith {

/// Rows that a statement has changed, for the triggers at its end that read them as tables.
struct TransitionRows;

/// One operation on one table, by a statement and its foreign key actions together. Statement
/// triggers fire once for it, with the rows of all of them.
struct TableChange {
    std::shared_ptr<TransitionRows> rows;
    bool has_begun = false;    ///< the BEFORE STATEMENT triggers have fired
    std::uint64_t ending = 0;  ///< counts AFTER STATEMENT requests; only the last one fires
    bool is_closed = false;    ///< a trigger has read the rows, so later rows start a new change
};

struct StatementChanges {
    std::map<std::pair<Oid, std::uint8_t>, std::shared_ptr<TableChange>> by_table_and_operation;
};

/// A trigger that fires at the end of the statement, or of the transaction.
struct TriggerEvent {
    RelationPtr table;
    Oid trigger = kInvalidOid;
    std::uint8_t operation = 0;
    std::vector<std::int16_t> row;  // attnum of each column of the chunks
    /// The row is one of these; null: there is none.
    std::shared_ptr<const Chunk> before, after;
    std::size_t at = 0;
    std::shared_ptr<TableChange> change;  // null for a row trigger without transition tables
    std::uint64_t ending = 0;             // of a statement trigger
};

/// The triggers of a table that a statement changes. Chunks hold the live columns.
class Triggers {
  public:
    using Operation = std::uint8_t;  // TriggerDescriptor::kInsert ...

    /// `root`: see LogicalModify.
    Triggers(const RelationPtr& table, std::vector<std::int16_t> row, ExecContext& context,
             RelationPtr root = nullptr);

    bool empty() const { return triggers_.empty(); }
    /// Sets the assigned columns. Generated columns that read them count as updated too.
    void set_updated(std::vector<std::int16_t> columns);
    /// Returns whether an UPDATE can change the column: it counts as updated, or a BEFORE trigger runs.
    bool may_change(std::int16_t column) const;
    /// Whether rows have to be written one by one, each behind what triggers say of it.
    bool fires_before(Operation operation) const;
    /// BEFORE EACH ROW of the only row of the chunks; may change `after`. False: it is left out.
    Result<bool> before_row(Operation operation, const Chunk* before, Chunk* after);
    /// Whether before_quietly() is worth a try with so many rows.
    bool may_be_quiet(std::size_t rows) const { return rows > 1 && is_quiet_; }
    /// BEFORE EACH ROW of many rows at once: the first of them as the triggers want them, as far as
    /// those are *quiet*, which is to compute a row and do nothing else. Nobody can tell then that
    /// the rows before were not written yet. The others have to be given to before_row().
    Chunk before_quietly(Operation operation, const Chunk* before, const Chunk& after);
    /// AFTER EACH ROW, once the statement has ended. `of_statement`: whose transition tables get the rows.
    Status after_rows(Operation operation, const Chunk* before, const Chunk* after,
                      Operation of_statement);
    /// FOR EACH STATEMENT
    Status before_statement(Operation operation);
    Status after_statement(Operation operation);

  private:
    bool fires(const TriggerDescriptor& trigger, char timing, bool each_row,
               Operation operation) const;
    TriggerCall call_for(Operation operation) const;
    std::shared_ptr<TableChange> change_of(Operation operation);
    /// Returns null unless a trigger has transition tables.
    std::shared_ptr<TableChange> change_with_rows(Operation operation);
    bool fires_for_statement(char timing, Operation operation) const;

    RelationPtr table_, root_;
    std::vector<std::int16_t> row_;
    ExecContext& context_;
    std::vector<const TriggerDescriptor*> triggers_;  // that are awake
    std::vector<std::int16_t> updated_;
    bool is_quiet_ = true;  // so far
};

const TriggerDescriptor& trigger_of(const TriggerEvent& event);
std::vector<Value> row_of(const Chunk& rows, std::size_t at);
std::string_view operation_name(std::uint8_t operation);
std::vector<RowTypeField> trigger_fields(const RelationDescriptor& table,
                                         const std::vector<std::int16_t>& row);
Status fire_trigger(const TriggerEvent& event, InternalQueries& queries);

}  // namespace aerolith
