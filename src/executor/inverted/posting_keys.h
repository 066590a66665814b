#pragma once

#include "catalog/descriptors.h"
#include "executor/context.h"
#include "executor/inverted/posting_block.h"
#include "storage/key_value.h"
#include "storage/timestamp.h"
#include "txn/transaction.h"

namespace aerolith {

// An inverted index is a set of postings: a term, and a row that has it. `row` is the row's key
// without its table's prefix. All are ordinary keys with ordinary versions. On disk: never change.
//
//   storage 00 run (u64 BE)           -> timestamp (u64 LE)     there is such a run
//   storage 00 FF..FF                 -> PendingState           pending_list.h
//   storage 01 term row               -> size of row (varint)   the tail: one posting
//   storage 02 run (u64 BE) term row  -> posting_block.h        a block, under its last posting
//   storage 03 epoch number (u64 BE)  -> timestamp (u64 LE) row term*      the pending list: a new
//                                                               row; each behind its size (varint)
//
// Every posting of the snapshot's rows is in the tail, in a run or in the pending list, or in
// several. Who changes a row adds to the tail what it gains and erases there what it loses, so the
// tail has no other. Runs and entries of the pending list are written once: they keep what rows
// have lost, and readers look at the row. What any of them says of a row that has not been written
// since the oldest of all their timestamps is true.

enum class PostingKind : char { kRunEntry = 0, kTail = 1, kRunBlock = 2, kPending = 3 };
std::string posting_prefix(IndexId storage, PostingKind kind);

class PendingPostings;

/// The keys of the tail or of one run, or what was read of the pending list.
struct PostingPart {
    std::string prefix;
    bool is_tail = false;  ///< it has postings one by one
    std::shared_ptr<PendingPostings> pending = {};

    static PostingPart tail(IndexId storage);
    static PostingPart run(IndexId storage, std::uint64_t number);
};

/// What an index consists of at a snapshot.
struct PostingParts {
    std::vector<PostingPart> parts;  ///< the tail first
    /// Rows last written up to here have no postings left over; nothing: no row has.
    std::optional<Timestamp> exact_through;

    /// XX002: the index is damaged.
    static Result<PostingParts> read(IndexId storage, Transaction& transaction,
                                     const Snapshot& snapshot);
};

/// Says that there is a run. `exact_through`: no row has been written between it and the run.
Status put_run_entry(IndexId storage, std::uint64_t number, Timestamp exact_through,
                     Transaction& transaction);

Status put_blocks(const PostingPart& run, std::vector<PostingBlock> blocks, ExecContext& context);
/// Those that the context's snapshot shows, or about the first `most`; false: some may be left.
Result<bool> erase_postings(KeySpan keys, ExecContext& context, std::size_t most = SIZE_MAX);

/// Writes single postings.
class TailWriter {
  public:
    TailWriter(IndexId storage, Transaction& transaction);
    /// REQUIRES: the row did not have the term.
    Status add(std::string_view term, std::string_view row);
    Status erase(std::string_view term, std::string_view row);
    /// As of now. REQUIRES: the row is locked.
    Result<bool> has(std::string_view term, std::string_view row);

  private:
    std::string_view key_of(std::string_view term, std::string_view row);

    Transaction& transaction_;
    RowBuffer value_;
    std::string key_;
    const std::size_t prefix_size_;
};

}  // namespace aerolith
