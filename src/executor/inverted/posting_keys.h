#pragma once

#include "catalog/descriptors.h"
#include "executor/context.h"
#include "executor/inverted/posting_block.h"
#include "storage/encoding/key_value.h"
#include "storage/timestamp.h"
#include "txn/transaction.h"

namespace aerolith {

// An inverted index is a set of postings, each a term and a row that contains it. It has three components: the tail,
// with one key per posting; immutable sorted runs of compressed blocks; and the pending list, with one key per new row.
// `storage` is the index's key prefix, and `row` is the row's key without the table prefix. All keys below are ordinary
// MVCC keys. This is an on-disk format: never change it.
//
//   storage 00 run (u64 BE)           -> timestamp (u64 LE)            registers a run
//   storage 00 FF..FF                 -> PendingState                  see pending_list.h
//   storage 01 term row               -> size of row (varint)          one posting of the tail
//   storage 02 run (u64 BE) term row  -> posting_block.h               a block, keyed by its last posting
//   storage 03 epoch number (u64 BE)  -> timestamp (u64 LE) row term*  a new row in the pending list; each
//                                                                      string follows its size (varint)
//   storage 04 ..., storage 05 ...                                     see features/bm25/corpus_counts.h
//
// Every posting of a snapshot's rows is in at least one of the tail, a run and the pending list. A writer adds a row's
// new terms to the tail and erases its lost terms there, so the tail has no stale postings. Runs and pending-list
// entries are immutable and may be stale, so readers recheck the row. They are exact for rows that have not been
// written since the oldest of their timestamps.

enum class PostingKind : char {
    kRunEntry = 0,
    kTail = 1,
    kRunBlock = 2,
    kPending = 3,
    kCountChange = 4,
    kCount = 5,
};
std::string posting_prefix(IndexId storage, PostingKind kind);

class PendingPostings;
struct PrefetchedPostings;

/// One component of an inverted index: the tail (one key per posting), a compressed sorted run, or an in-memory copy of
/// the pending list.
struct PostingPart {
    std::string prefix;
    bool is_tail = false;  ///< true if each key holds one posting rather than a block
    std::shared_ptr<PendingPostings> pending = {};
    std::shared_ptr<const PrefetchedPostings> prefetched = {};  ///< see prefetch_postings()

    static PostingPart tail(IndexId storage);
    static PostingPart run(IndexId storage, std::uint64_t number);
};

/// The components of an inverted index at a snapshot.
struct PostingParts {
    std::vector<PostingPart> parts;  ///< the tail (one key per posting) comes first
    /// Rows last written at or before this timestamp have no stale postings. nullopt if no row has stale postings.
    std::optional<Timestamp> exact_through;

    /// Fails with SQLSTATE XX002 if the index is corrupt.
    static Result<PostingParts> read(IndexId storage, ExecContext& context);
};

/// Writes the key that makes the sorted run `number` a component of the inverted index `storage`. Readers trust the run
/// without a recheck for rows last written at or before `exact_through`.
/// REQUIRES: no row was written between `exact_through` and the creation of the run.
Status put_run_entry(IndexId storage, std::uint64_t number, Timestamp exact_through,
                     Transaction& transaction);

Status put_blocks(const PostingPart& run, std::vector<PostingBlock> blocks, ExecContext& context);
/// Deletes the keys in `keys` that are visible in the context's snapshot, stopping after about `most`. Returns false if
/// some may remain.
Result<bool> erase_postings(KeySpan keys, ExecContext& context, std::size_t most = SIZE_MAX);

/// Adds and erases individual postings in the tail of an inverted index, the component that has one key per posting.
class TailWriter {
  public:
    TailWriter(IndexId storage, Transaction& transaction);
    /// Adds the posting of `term` for `row`. REQUIRES: the row did not have the term.
    Status add(std::string_view term, std::string_view row);
    Status erase(std::string_view term, std::string_view row);
    /// Returns true if the posting's key exists in its latest version, regardless of the snapshot. REQUIRES: the row is
    /// locked.
    Result<bool> may_have(std::string_view term, std::string_view row);

  private:
    std::string_view key_of(std::string_view term, std::string_view row);

    Transaction& transaction_;
    RowBuffer value_;
    std::string key_;
    const std::size_t prefix_size_;
};

}  // namespace aerolith
