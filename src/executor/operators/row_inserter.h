#pragma once

#include "executor/operators/modify.h"
#include "executor/rows/seen_keys.h"

namespace aerolith {

/// Inserts rows into one table, including ON CONFLICT handling.
class RowInserter : protected ModifyBase {
  public:
    /// `origin` is set if the table is a partition that receives routed rows.
    RowInserter(const PhysicalInsert& node, ExecContext& context, RowOrigin* origin = nullptr);

    /// Inserts `rows`, which have the table's live columns, and pushes RETURNING to `target`.
    Status insert(Chunk rows, PushTarget& target);

  private:
    /// Takes the locks of rows that the later statements of a pipeline insert.
    Status lock_expected_rows(LaterRuns& runs);
    /// Implements insert() for a foreign table, in foreign_modify.cpp.
    Status insert_foreign(const Chunk& rows, PushTarget& target);
    Status admit_and_write(Chunk& rows, PushTarget& target);
    /// Inserts the leading rows whose BEFORE triggers can run in a batch (Triggers::before_rows_batched()), and returns
    /// their number.
    Result<std::size_t> insert_batched(const Chunk& proposed, PushTarget& target);
    Status write(const Chunk& rows, PushTarget& target);
    /// Inserts the rows with ON CONFLICT handling. Works row by row, because a row may conflict with an earlier one of
    /// the same statement.
    Status insert_or_resolve(Chunk& rows, PushTarget& target);
    std::optional<RowLockMode> lock_of_conflicts() const {
        if (node_.conflict != ConflictClause::Action::kUpdate) return std::nullopt;
        return conflict_lock_;
    }
    /// Returns the conflicting row, if any. Locks it for ON CONFLICT DO UPDATE.
    Result<std::optional<TableWriter::Conflict>> find_and_lock(const Chunk& one);
    /// Returns whether the row conflicts under an arbiter that is an exclusion constraint without a unique index.
    Result<bool> is_excluded(const Chunk& one);
    Status remember(const Chunk& one);
    /// Above READ COMMITTED, fails with SQLSTATE 40001 if the conflicting row is not visible in the snapshot.
    Status check_visible(const TableWriter::Conflict& conflict);
    Status update_existing(const TableWriter::Conflict& conflict, const Chunk& proposed,
                           PushTarget& target);

    const PhysicalInsert& node_;
    std::vector<EvaluatorPtr> assignments_;
    EvaluatorPtr conflict_where_;
    KeyColumns keys_;
    RowLockMode conflict_lock_ = RowLockMode::kNoKeyUpdate;
    RowBuffer buffer_;
    SeenKeys touched_{context_};
};

}  // namespace aerolith
