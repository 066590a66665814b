#pragma once

#include "executor/expression/evaluator.h"
#include "executor/foreign_keys/foreign_key_events.h"
#include "executor/operators/renewable.h"
#include "executor/operators/row_checks.h"
#include "executor/rows/column_order.h"
#include "executor/rows/key_columns.h"
#include "executor/rows/table_writer.h"
#include "executor/triggers/row_triggers.h"

namespace aerolith {

class ModifyBase;
class Router;

/// The change whose rows are routed to partitions. Policies, check options and RETURNING are its.
struct RowOrigin {
    ModifyBase& change;
    /// The row is the new version of one in another partition; with what RETURNING sees beside it.
    bool is_moved = false;
    const Chunk* extra = nullptr;
    std::optional<Chunk> arrived = {};  // such a row as it was written
};

/// What INSERT, UPDATE, DELETE and MERGE share at run time: NOT NULL and CHECK, counting, RETURNING.
class ModifyBase {
  public:
    ModifyBase(const PhysicalModify& node, ExecContext& context, RowOrigin* origin = nullptr);
    ~ModifyBase();

    const PhysicalModify& node() const { return modify_; }

  protected:
    using Change = TriggerDescriptor;  // kInsert, kUpdate, kDelete
    /// See RenewableOperator. begin_statement() does nothing within one.
    bool can_renew_table() const;
    void begin_statement();
    void end_statement();
    /// Declares the columns that the statement's updates assign, by attnum.
    void set_updated(std::vector<std::int16_t> columns);

    /// Before a row is written: BEFORE triggers, which may change it (then `after` has one row), then
    /// check_rows(). False: the row is left out.
    Result<bool> admit(Triggers::Operation operation, const Chunk* before, Chunk* after);
    /// The same for the row of the key, which the statement has seen as of the command `seen_at`.
    /// 27000: a trigger or function has changed it since, and what that did would be lost.
    Result<bool> admit_change(Triggers::Operation operation, std::string_view key,
                              CommandId seen_at, const Chunk& before, Chunk* after);
    /// The same for a row that may belong in another partition now. It is moved then: deleted here and
    /// inserted there, with RETURNING, and the answer is false.
    Result<bool> admit_update(std::string_view key, const Chunk& before, Chunk& after,
                              const Chunk* extra, PushTarget& target);
    /// Sets the generated columns of proposed rows to NULL, which is what BEFORE triggers see.
    void clear_generated(Chunk& rows) const;
    /// 27000 likewise. `change`: "updated", "deleted"
    Status check_untouched(std::string_view key, CommandId seen_at, std::string_view change);
    /// Behind it: notes what foreign keys and AFTER triggers are to be told at the statement's end.
    Status note(Triggers::Operation operation, const Chunk* before, const Chunk* after);
    /// Runs the child between the triggers of the statement.
    Status run_between(Triggers::Operation operation, Operator& child, PushTarget& target);

    /// Fills generated columns, and fails when a row must not be written as it is.
    Status check_rows(Triggers::Operation operation, Chunk& rows);
    /// Where another node decides about locks: asks together for those of the rows' index entries.
    void lock_entries_ahead(const Chunk& new_rows, const Vector& keys);
    /// REQUIRES: the row is locked FOR NO KEY UPDATE at least.
    Status update_row(std::string_view key, const Chunk& old_rows, const Chunk& new_rows,
                      std::size_t row, const KeyColumns& written);
    /// RETURNING over the written rows followed by `extra` columns; without RETURNING nothing is
    /// pushed.
    Result<bool> push_returning(const Chunk& rows, const Chunk* extra, PushTarget& target);

    const PhysicalModify& modify_;
    ExecContext& context_;
    UnreadValues unread_;
    std::optional<TableWriter> writer_;  // within a statement
    ForeignKeyWatch foreign_keys_;
    Triggers triggers_;
    const RowChecks checks_;
    CommandId command_{};
    std::int32_t deleter_ = 0;  // what xmax of a written row is
    const RowPace pace_{true, context_};
    std::unique_ptr<Router> router_;  // if the node has a route
    /// Checks that are the statement's, not the table's.
    Status check_as_named(RowCheck::Kind kind, Triggers::Operation operation,
                          const Chunk& rows) const;

  private:
    Status move_row(std::string_view key, const Chunk& before, const Chunk& after,
                    const Chunk* extra, PushTarget& target);
    /// Returns the loader of large values for the error detail about a row of this operation.
    RowChecks::Loader loader_for(Triggers::Operation operation) const;
    Status check_partition(Triggers::Operation operation, const Chunk& rows) const;
    Status push_returned(Chunk input, std::vector<Vector> system, const Chunk* extra,
                         PushTarget& target);
    /// Of the rows written since the last time.
    std::vector<Vector> system_columns();

    RowOrigin* const origin_;
    std::optional<ColumnOrder> as_origin_;
    std::vector<WrittenRow> written_;  // as long as RETURNING wants system columns
    RowBuffer latest_;
    std::vector<EvaluatorPtr> generated_;
    std::vector<EvaluatorPtr> returning_;
};

/// One of the rows, as flat columns.
Chunk row_at(const Chunk& rows, std::size_t row);
/// The columns of a row mark in table order, out of a child's chunk.
Chunk old_rows_of(const Chunk& chunk, const PhysicalRowMark& mark,
                  const std::vector<std::int16_t>& row);

}  // namespace aerolith
