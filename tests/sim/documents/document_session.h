#pragma once

#include "executor/inverted/pending_list_merger.h"
#include "executor/parallel/restricted_eval.h"
#include "runtime/random.h"

namespace aerolith::sim {

/// `(id, doc jsonb)` with a gin index and an overflow storage. Rows of an integer key are numbers to
/// the index, those of a text are not.
RelationPtr document_table(Oid key_type);

/// What the sessions of one life of a node share.
struct DocumentWorld {
    RelationPtr table;
    TransactionManager& transactions;
    PendingListMerger& folder;
    RowIdSource& row_ids;
    TempSpace& temp;
    Random& random;
};

/// One transaction of a client, on a fiber. XX000: it saw what must not be. Other errors are those of
/// conflicts and crashes.
class DocumentSession final : RestrictedEval {
  public:
    DocumentSession(DocumentWorld& world, SessionSlot& slot);

    /// Inserts, changes and deletes some rows, and searches in between.
    Status work();
    /// The index names the rows that have some terms, and every document is as it was written.
    Status search();
    /// The overflow storage has the pieces of the rows' documents, and no others.
    Status count_pieces();
    Status commit() { return transaction_->commit(); }

  private:
    std::int64_t clock_time() override { return 0; }
    /// Others get their turn wherever a statement could be cancelled.
    Status check_interrupts() override;

    Status begin_statement();
    Status change_row();
    Chunk row_of(std::uint64_t id, std::uint64_t content) const;
    /// Which document each row has, by its key.
    Result<std::map<std::string, std::uint64_t>> read_contents();

    DocumentWorld& world_;
    SessionSlot& slot_;
    const std::unique_ptr<Transaction> transaction_;
    ExecContext context_;
};

}  // namespace aerolith::sim
