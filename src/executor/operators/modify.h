#pragma once

#include "executor/expression/evaluator.h"
#include "executor/foreign_keys/foreign_key_events.h"
#include "executor/operator.h"
#include "executor/operators/row_checks.h"
#include "executor/rows/column_order.h"
#include "executor/rows/key_columns.h"
#include "executor/rows/table_writer.h"
#include "executor/triggers/row_triggers.h"

namespace aerolith {

class ModifyBase;
class PartitionRouter;

/// The operation on a partitioned table whose rows are routed to a partition. Its policies, check options and RETURNING
/// list apply to the routed rows.
struct RowOrigin {
    ModifyBase& change;
    /// True if an UPDATE is moving the row here from another partition.
    bool is_moved = false;
    /// For a moved row and for MERGE: the input columns that RETURNING reads besides the table's own.
    const Chunk* extra = nullptr;
    std::optional<Chunk> arrived = {};  // the moved row as it was written
};

/// Common base of the INSERT, UPDATE, DELETE and MERGE operators: triggers, NOT NULL and CHECK constraints, row counts
/// and RETURNING.
class ModifyBase {
  public:
    ModifyBase(const PhysicalModify& node, ExecContext& context, RowOrigin* origin = nullptr);
    ~ModifyBase();

    const PhysicalModify& node() const { return modify_; }

  protected:
    using Change = TriggerDescriptor;  // kInsert, kUpdate, kDelete
    /// Declares the columns that the statement's updates assign, by attnum.
    void set_updated(std::vector<std::int16_t> columns);
    /// Calls set_updated() for the columns of `assignments`. Adds to `keys` the other columns that an update may change:
    /// the generated ones, or all if a BEFORE trigger runs.
    void set_assigned(const std::vector<std::pair<std::size_t, ExprPtr>>& assignments,
                      KeyColumns& keys);

    /// Call before writing rows. Fires BEFORE ROW triggers, which may modify `after` (it must then have one row), and
    /// calls check_rows(). Returns false if a trigger skipped the row. `key` is the storage key of `before`.
    Result<bool> admit(Triggers::Operation operation, const Chunk* before, Chunk* after,
                       std::string_view key = {});
    /// Like admit(), for the existing row `key`, which the statement read at command `seen_at`. Fails with SQLSTATE
    /// 27000 if a trigger or function has modified the row since, because that change would be lost.
    Result<bool> admit_change(Triggers::Operation operation, std::string_view key,
                              CommandId seen_at, const Chunk& before, Chunk* after);
    /// Like admit_change(), for an update that may change the row's partition. If it does, this function moves the row
    /// (delete, insert and RETURNING) and returns false. For `extra`, see push_returning().
    Result<bool> admit_update(std::string_view key, const Chunk& before, Chunk& after,
                              const Chunk* extra, PushTarget& target);
    /// Sets the generated columns of proposed rows to NULL, which is what BEFORE triggers see.
    void clear_generated(Chunk& rows) const;
    /// Fails with SQLSTATE 27000 if a trigger or function has modified the row since command `seen_at`. `change` is
    /// "updated" or "deleted", for the message.
    Status check_not_self_modified(std::string_view key, CommandId seen_at,
                                   std::string_view change);
    /// Call after writing rows. Enforces WITH CHECK OPTION and queues foreign key events and AFTER triggers for the end
    /// of the statement.
    Status note(Triggers::Operation operation, const Chunk* before, const Chunk* after);
    /// Fires the BEFORE STATEMENT triggers, runs `child` into `target`, and queues the AFTER STATEMENT triggers.
    Status run_between(Triggers::Operation operation, Operator& child, PushTarget& target);
    /// Like run_between(), once for each kind of change that the clauses of `merge` have.
    Status run_merge_between(const PhysicalMerge& merge, Operator& child, PushTarget& target);
    /// REQUIRES: `kind` is not kNothing.
    static Triggers::Operation operation_of(MergeAction::Kind kind) {
        return kind == MergeAction::Kind::kInsert   ? Change::kInsert
               : kind == MergeAction::Kind::kUpdate ? Change::kUpdate
                                                    : Change::kDelete;
    }

    /// Computes generated columns and checks policies, NOT NULL, CHECK and partition constraints.
    Status check_rows(Triggers::Operation operation, Chunk& rows);
    /// If locks are managed by another node, acquires the locks of the rows' index entries in one batch.
    void prelock_index_entries(const Chunk& old_rows, const Chunk& new_rows, const Vector& keys);
    /// Writes the update of one row. REQUIRES: the row is locked at least FOR NO KEY UPDATE.
    Status update_row(std::string_view key, const Chunk& old_rows, const Chunk& new_rows,
                      std::size_t row, const KeyColumns& written);
    /// Deletes one row. REQUIRES: the row is locked FOR UPDATE.
    Status erase_row(std::string_view key, const Chunk& old_rows, std::size_t row);
    /// Checks the policies that the existing row `key` must satisfy in MERGE and ON CONFLICT DO UPDATE.
    Status check_old_row(Triggers::Operation operation, std::string_view key, const Chunk& before);
    /// Returns whether RETURNING, a policy or a trigger condition reads system columns.
    bool needs_system_columns() const { return !modify_.system.empty() || triggers_read_system_; }
    /// Returns whether RETURNING, a check option or a trigger may read the values of the rows after they are written.
    bool reads_written_rows() const;
    bool receives_moved_rows() const { return origin_ && origin_->is_moved; }
    /// Counts `rows` as affected and pushes their RETURNING list, evaluated over `rows` followed by the `extra`
    /// columns. Pushes nothing if there is no RETURNING. `existing` is the row that ON CONFLICT has updated, if any.
    Status push_returning(const Chunk& rows, const Chunk* extra, PushTarget& target,
                          const Chunk* existing = nullptr);
    /// Pushes the RETURNING list, evaluated over `input`, its `system` columns and `extra`.
    Status push_returned(Chunk input, std::vector<Vector> system, const Chunk* extra,
                         PushTarget& target);

    const PhysicalModify& modify_;
    ExecContext& context_;
    UnreadValues unread_;
    TableWriter writer_;
    ForeignKeyEventCollector foreign_keys_;
    Triggers triggers_;
    const RowChecks checks_;
    const CommandId command_ = context_.snapshot.visible_before;
    std::int32_t deleter_ = 0;  // the xmax of written rows
    const BatchSizer pace_{true, context_};
    std::unique_ptr<PartitionRouter> router_;  // set if rows are routed to partitions
    /// Runs the checks of the relation named in the statement, which for a routed row is not this partition.
    Status check_for_target_relation(RowCheck::Kind kind, Triggers::Operation operation,
                                     const Chunk& rows,
                                     const std::vector<Vector>& system = {}) const;

  private:
    /// Returns the newest version of the locked row `key`.
    Result<WrittenRow> stored_row(std::string_view key);
    /// Keeps the row `key`, which is about to change, if the conditions of AFTER triggers need its system columns.
    Status keep_replaced(std::string_view key);
    /// Calls Triggers::before_row(), with the system columns of the row `key` if they are needed.
    Result<bool> fire_before(Triggers::Operation operation, std::string_view key,
                             const Chunk* before, Chunk* after);
    /// Calls Triggers::after_rows() for the rows that were just written, with their system columns if they are needed.
    Status queue_after(Triggers::Operation operation, const Chunk* before, const Chunk* after,
                       Triggers::Operation of_statement,
                       const Triggers::QueueConstraints& constraints = {});
    Status move_row(std::string_view key, const Chunk& before, const Chunk& after,
                    const Chunk* extra, PushTarget& target);
    /// Returns the callback that loads a row's out-of-line values for an error's detail message.
    RowChecks::Loader loader_for(Triggers::Operation operation) const;
    Status check_partition(Triggers::Operation operation, const Chunk& rows) const;
    /// Returns the system columns of the rows written since the last call.
    std::vector<Vector> system_columns();

    RowOrigin* const origin_;
    std::optional<ColumnOrder> as_origin_;
    std::vector<WrittenRow> written_;   // only if needs_system_columns()
    std::vector<WrittenRow> replaced_;  // see keep_replaced()
    const bool triggers_read_system_ = triggers_.needs_system_columns();
    RowBuffer latest_;
    std::vector<EvaluatorPtr> generated_;
    std::vector<EvaluatorPtr> returning_;
};

/// Returns one row of `rows` as a chunk of flat vectors.
Chunk row_at(const Chunk& rows, std::size_t row);
/// Extracts from a child's `chunk` the columns of the table that `mark` locks or modifies. `row` lists their attnums in
/// table order.
Chunk old_rows_of(const Chunk& chunk, const PhysicalRowMark& mark,
                  const std::vector<std::int16_t>& row);

}  // namespace aerolith
