#pragma once

#include "executor/inverted/pending_list_merger.h"
#include "executor/parallel/restricted_eval.h"
#include "runtime/random.h"

namespace aerolith::sim {

/// Returns a table `(id, doc jsonb)` with a GIN index and overflow storage. The index identifies rows by
/// number if `key_type` is an integer, but not if it is text.
RelationPtr document_table(Oid key_type);

/// The state that the sessions of a node share between two restarts.
struct DocumentWorld {
    RelationPtr table;
    TransactionManager& transactions;
    PendingListMerger& folder;
    RowIdSource& row_ids;
    TempSpace& temp;
    Random& random;
};

/// Runs one client transaction on a fiber. SQLSTATE XX000 reports a violated invariant. Conflicts and crashes
/// cause the other errors.
class DocumentSession final : RestrictedEval {
  public:
    DocumentSession(DocumentWorld& world, SessionSlot& slot);

    /// Inserts, updates and deletes some rows, with searches in between.
    Status work();
    /// Checks that the index finds the rows that contain some terms, and that every document reads as
    /// written.
    Status search();
    /// Checks that the overflow storage contains exactly the chunks of the rows' documents.
    Status count_pieces();
    Status commit() { return transaction_->commit(); }

  private:
    std::int64_t clock_time() override { return 0; }
    /// Yields to other fibers at every point where a statement could be cancelled.
    Status check_interrupts() override;

    Status begin_statement();
    Status change_row();
    Chunk row_of(std::uint64_t id, std::uint64_t content) const;
    /// Returns the document of each row, by primary key.
    Result<std::map<std::string, std::uint64_t>> read_contents();

    DocumentWorld& world_;
    SessionSlot& slot_;
    const std::unique_ptr<Transaction> transaction_;
    ExecContext context_;
};

}  // namespace aerolith::sim
