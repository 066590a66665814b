#pragma once

#include <deque>

#include "catalog/operator_classes/terms.h"
#include "executor/context.h"
#include "executor/inverted/posting_keys.h"

namespace aerolith {

// While an inverted index receives many single-row inserts, each row is written as one key in the pending list instead
// of one key per term. The list is continuously merged into sorted runs (pending_merge.h). The list is divided into
// numbered generations, called epochs, so that readers need not scan the tombstones of merged entries.

/// The persistent state of an inverted index's pending list, which is divided into numbered generations (epochs).
/// On disk, as varints: first_epoch end_epoch is_open, then for each run: number exact_through postings.
struct PendingState {
    struct Run {
        std::uint64_t number;
        Timestamp exact_through;
        std::uint64_t postings;
    };

    /// The epochs in [first_epoch, end_epoch) may have entries.
    std::uint64_t first_epoch = 0, end_epoch = 0;
    /// True if the last epoch accepts new entries.
    bool is_open = false;
    /// The sorted runs created by merging the pending list, oldest first. They are registered only here, not with
    /// PostingKind::kRunEntry keys.
    std::vector<Run> runs;

    std::uint64_t end_of_closed() const { return end_epoch - is_open; }

    static std::string key(IndexId storage);
    static Result<PendingState> decode(std::string_view bytes);
    /// Reads the latest state, regardless of the transaction's snapshot.
    static Result<PendingState> latest(IndexId storage, Transaction& transaction);
    /// Returns the pending-list epoch that accepts new entries in the latest state, or nullopt if the list accepts
    /// none.
    static Result<std::optional<std::uint64_t>> open_epoch(IndexId storage,
                                                           Transaction& transaction);
    /// Locks the state's key. Required for changing the state or its runs.
    static Result<LockOutcome> lock(IndexId storage, WaitPolicy policy, Transaction& transaction);
    Status put(IndexId storage, Transaction& transaction) const;
};

/// Returns the key range of the pending-list entries of the epochs in [first_epoch, end_epoch).
KeySpan pending_span(IndexId storage, std::uint64_t first_epoch, std::uint64_t end_epoch);

/// Adds a row with its terms to the pending list.
/// REQUIRES: the row is new, and `epoch` was read as the open epoch after the table was locked.
Status put_pending(IndexId storage, std::uint64_t epoch, std::string_view row,
                   const TermList& terms, ExecContext& context);

/// An in-memory copy of a range of an inverted index's pending list. Not thread-safe.
class PendingPostings {
  public:
    static Result<std::shared_ptr<PendingPostings>> read(KeySpan epochs, ExecContext& context);

    std::size_t size() const { return postings_.size(); }
    Timestamp exact_through() const { return exact_through_; }
    /// Replaces `out` with the postings whose terms start with `beginning`, sorted and without duplicates. They have
    /// the key and value format of PostingKind::kTail (see posting_keys.h), without the index prefix.
    void find(std::string_view beginning, KeyValueBatch& out);
    /// Deletes the pending-list entries that this object was read from.
    Status erase_keys(Transaction& transaction) const;
    /// Calls `visit` once per row, in key order.
    void for_each_row(
        const std::function<void(std::string_view row, const TermList& terms)>& visit) const;

  private:
    struct Posting {
        std::string_view term, row;
        std::uint64_t head = 0;  // first 8 bytes of the term; set by sort()
        bool operator==(const Posting&) const = default;
    };
    Status add(std::string_view entry);
    static void sort(std::vector<Posting>& postings);

    std::deque<KeyValueBatch> entries_;
    std::vector<Posting> postings_;
    Timestamp exact_through_{UINT64_MAX};
    std::size_t searches_ = 0;
};

}  // namespace aerolith
