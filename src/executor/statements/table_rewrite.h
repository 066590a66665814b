#pragma once

#include <functional>

#include "executor/rows/table_format.h"
#include "executor/statements/statement_context.h"
#include "txn/transaction_manager.h"

namespace aerolith {

/// What is committed by now, whatever the transaction's own snapshot shows: a table's new shape,
/// its constraints and its indexes are for all rows. Nobody writes them while the table is locked,
/// which is what SERIALIZABLE would check.
class NewestRows {
  public:
    explicit NewestRows(StatementContext& context) : transaction_(context.transaction()) {
        snapshot_ = transaction_.advance_command();
        snapshot_.timestamp = context.storage().transactions().visible();
        transaction_.begin_guarded_reads();
    }
    ~NewestRows() { transaction_.end_guarded_reads(true); }
    NewestRows(const NewestRows&) = delete;

    const Snapshot& snapshot() const { return snapshot_; }

  private:
    Transaction& transaction_;
    Snapshot snapshot_;
};

using RowVisitor = std::function<Status(const Chunk& rows, const std::string_view* keys)>;

/// Calls `each` with the live columns of rows that the snapshot shows, some at a time.
Status decode_live(const TableFormat& format, const KeyValueBatch& rows, const Snapshot& snapshot,
                   Transaction& transaction, const RowVisitor& each);
/// Calls `each` with batches of the table's rows as they are now (live columns) and their storage
/// keys. REQUIRES: a lock on the table that keeps writers away, unless some rows may be missed.
Status scan_rows(const RelationPtr& table, StatementContext& context, const RowVisitor& each);
/// The same for those whose storage keys are in the span.
Status scan_rows(const RelationPtr& table, KeySpan span, StatementContext& context,
                 const RowVisitor& each);
/// The same as a snapshot shows them.
Status scan_rows(const RelationPtr& table, KeySpan span, const Snapshot& snapshot,
                 Transaction& transaction, EvalContext& eval, const RowVisitor& each);
/// Copies the rows of `from` into the storage of `to`, which has its own index ids; `convert` makes
/// the new row's live columns from the old ones. The old storage is dropped at commit.
Status rewrite_table(const RelationPtr& from, const RelationPtr& to, StatementContext& context,
                     const std::function<Result<Chunk>(const Chunk& rows)>& convert);
/// The same with the rows as they are, in the order of one of the indexes of `from`, which has them all.
Status rewrite_in_order(const RelationPtr& from, const IndexDescriptor& order,
                        const RelationPtr& to, StatementContext& context);
/// What the table, its indexes and a copy that was not finished take goes at commit.
void drop_storage(const RelationDescriptor& table, StatementContext& context);
/// Allocates storage for large values. Returns false if the table needs none or
/// already has it. REQUIRES: no other transaction uses the table.
Result<bool> provide_overflow(RelationDescriptor& table, StatementContext& context);
/// Gives a table and its indexes new storage ids.
Status renew_storage(RelationDescriptor& table, StatementContext& context);

}  // namespace aerolith
