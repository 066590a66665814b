#pragma once

#include <deque>

#include "catalog/operator_classes/terms.h"
#include "executor/context.h"
#include "executor/inverted/posting_keys.h"

namespace aerolith {

// While an index gets many new rows one by one, each takes one key in its pending list instead of
// one for each term in the tail, and the list is folded into runs all the time (pending_fold.h).
// Entries belong to an epoch, so that readers need not pass the deletions of those that are gone.

/// On disk, as varints: first_epoch end_epoch is_open { number exact_through postings }*
struct PendingState {
    struct Run {
        std::uint64_t number;
        Timestamp exact_through;
        std::uint64_t postings;
    };

    /// Those that may have entries.
    std::uint64_t first_epoch = 0, end_epoch = 0;
    /// The last of them takes new ones.
    bool is_open = false;
    /// That folds have made, the oldest first. They have no entries of their own.
    std::vector<Run> runs;

    std::uint64_t end_of_closed() const { return end_epoch - is_open; }

    static std::string key(IndexId storage);
    static Result<PendingState> decode(std::string_view bytes);
    /// As it is now, whatever the snapshot.
    static Result<PendingState> latest(IndexId storage, Transaction& transaction);
    /// The same of the epoch that takes new entries; nothing: none does.
    static Result<std::optional<std::uint64_t>> open_epoch(IndexId storage,
                                                           Transaction& transaction);
    /// Who changes it or its runs has its key locked.
    static Result<LockOutcome> lock(IndexId storage, WaitPolicy policy, Transaction& transaction);
    Status put(IndexId storage, Transaction& transaction) const;
};

KeySpan pending_span(IndexId storage, std::uint64_t first_epoch, std::uint64_t end_epoch);

/// REQUIRES: the row is new, and the epoch was the open one when the table was locked already.
Status put_pending(IndexId storage, std::uint64_t epoch, std::string_view row,
                   const TermList& terms, ExecContext& context);

/// The entries of some epochs, in memory. One thread at a time.
class PendingPostings {
  public:
    static Result<std::shared_ptr<PendingPostings>> read(KeySpan epochs, Transaction& transaction,
                                                         const Snapshot& snapshot);

    std::size_t size() const { return postings_.size(); }
    Timestamp exact_through() const { return exact_through_; }
    /// Those whose terms begin so, each once and in their order, as the keys and values of a tail without prefix.
    void find(std::string_view beginning, KeyValueBatch& out);
    /// Of the entries that it was read from.
    Status erase_keys(Transaction& transaction) const;
    /// Each once, ascending.
    void for_each_row(
        const std::function<void(std::string_view row, const TermList& terms)>& visit) const;

  private:
    struct Posting {
        std::string_view term, row;
        std::uint64_t head = 0;  // of the term, once it is sorted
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
