#pragma once

#include "catalog/operator_classes/terms.h"
#include "executor/rows/index_writer.h"

namespace aerolith {

/// Receives the changes of an inverted index, to maintain data that is derived from its postings.
class PostingObserver {
  public:
    virtual ~PostingObserver() = default;
    /// Reports that a row's terms were `before` and are `after`. Either list may be empty.
    virtual Status change(const TermList& before, const TermList& after) = 0;
    /// Writes the changes so far. Called after each row, but during a load only at its end.
    virtual Status flush() = 0;
};

/// Returns a writer that maintains an inverted (GIN) index. Changed terms go to the index's tail (one key per posting),
/// and new rows may go to its pending list. A bulk load larger than gin_pending_list_limit is written as a compressed
/// sorted run. Takes no locks: the row lock orders the changes to a row's postings.
std::unique_ptr<IndexWriter> make_inverted_writer(const IndexedTable& table,
                                                  const IndexDescriptor& index);
/// Like make_inverted_writer(), and reports each change to `observer`, which may write to the index's storage.
std::unique_ptr<IndexWriter> make_observed_writer(const IndexedTable& table,
                                                  const IndexDescriptor& index,
                                                  std::unique_ptr<PostingObserver> observer);

}  // namespace aerolith
