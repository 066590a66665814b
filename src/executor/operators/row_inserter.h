#pragma once

#include "executor/operators/modify.h"
#include "executor/rows/seen_keys.h"

namespace aerolith {

/// What an INSERT does with its rows in one table, ON CONFLICT included.
class RowInserter : protected ModifyBase {
  public:
    /// `origin`: of a partition that rows are routed to.
    RowInserter(const PhysicalInsert& node, ExecContext& context, RowOrigin* origin = nullptr);

    /// `rows`: the table's live columns. RETURNING goes to `target`.
    Status insert(Chunk rows, PushTarget& target);

  protected:
    // NOLINTNEXTLINE(bugprone-derived-method-shadowing-base-method): never called through the base
    void end_statement();

  private:
    Result<bool> admit_and_write(Chunk& rows, PushTarget& target);
    /// The first rows, as far as their triggers are quiet; gives how many these are.
    Result<std::size_t> insert_quietly(const Chunk& proposed, PushTarget& target);
    Result<bool> write(const Chunk& rows, PushTarget& target);
    /// Row by row, since a row may collide with one before it in the same statement.
    Result<bool> insert_or_resolve(Chunk& rows, PushTarget& target);
    /// The row in the way, locked when it is to be updated.
    Result<std::optional<TableWriter::Conflict>> find_and_lock(const Chunk& one);
    Status remember(const Chunk& one);
    /// Above READ COMMITTED a row the snapshot does not show must not decide anything.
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
