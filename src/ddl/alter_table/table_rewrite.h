#pragma once

#include <functional>

#include "ddl/statement_context.h"
#include "executor/rows/table_format.h"
#include "txn/transaction_manager.h"

namespace aerolith {

/// Provides a snapshot of the latest committed rows, regardless of the transaction's own snapshot, because a table's
/// new definition, constraints and indexes must cover all rows. The reads need no SERIALIZABLE conflict check, since
/// the table lock excludes writers.
class LatestRowsSnapshot {
  public:
    explicit LatestRowsSnapshot(StatementContext& context) : transaction_(context.transaction()) {
        snapshot_ = transaction_.advance_command();
        snapshot_.timestamp = context.storage().transactions().visible();
        transaction_.begin_guarded_reads();
    }
    ~LatestRowsSnapshot() { transaction_.end_guarded_reads(true); }
    LatestRowsSnapshot(const LatestRowsSnapshot&) = delete;

    const Snapshot& snapshot() const { return snapshot_; }

  private:
    Transaction& transaction_;
    Snapshot snapshot_;
};

using RowVisitor = std::function<Status(const Chunk& rows, const std::string_view* keys)>;

/// Decodes the live columns of `rows` and passes them to `each` in batches. Out-of-line values are read at `snapshot`.
/// With a `loan` of `rows`, the batches point into `rows` instead of having copies.
Status decode_live(const TableFormat& format, const KeyValueBatch& rows, const Snapshot& snapshot,
                   Transaction& transaction, const RowVisitor& each,
                   const std::shared_ptr<const void>& loan = nullptr);
/// Calls `each` with batches of the table's latest rows (live columns only) and their storage keys. REQUIRES: a table
/// lock that blocks writers, unless the caller can tolerate missing rows.
Status scan_rows(const RelationPtr& table, StatementContext& context, const RowVisitor& each);
/// Calls `each` with batches of the table's latest rows whose storage keys are in `span`. Has the same precondition as
/// the overload without `span`.
Status scan_rows(const RelationPtr& table, KeySpan span, StatementContext& context,
                 const RowVisitor& each);
/// Calls `each` with batches of the rows that are visible at `snapshot` and whose storage keys are in `span`. The rows of a cold
/// partition have empty keys, and belong to every span that begins with the table.
Status scan_rows(const RelationPtr& table, KeySpan span, const Snapshot& snapshot,
                 Transaction& transaction, EvalContext& eval, const RowVisitor& each);
/// Copies the rows of `from` into the separate storage of `to`. `convert` computes the new rows' live columns from the
/// old ones. The old storage is dropped at commit.
Status rewrite_table(const RelationPtr& from, const RelationPtr& to, StatementContext& context,
                     const std::function<Result<Chunk>(const Chunk& rows)>& convert);
/// Like rewrite_table(), but copies the rows unchanged and in the order of `order`, an index of `from` that must cover
/// all rows.
Status rewrite_in_order(const RelationPtr& from, const IndexDescriptor& order,
                        const RelationPtr& to, StatementContext& context);
/// Allocates the table's storage for large out-of-line values (like a TOAST table). Returns false if the table needs
/// none or already has it. REQUIRES: no other transaction uses the table.
Result<bool> ensure_overflow_storage(RelationDescriptor& table, StatementContext& context);
/// Allocates new, empty storage for a table and its indexes, and creates its shards. The table is then not cold.
Status allocate_new_storage(RelationDescriptor& table, StatementContext& context);

/// Removes the statistics of a column whose values are being converted.
Status drop_column_statistics(Oid table, std::int16_t column, StatementContext& context);

}  // namespace aerolith
