#pragma once

#include "executor/context.h"
#include "executor/inverted/posting_block.h"
#include "executor/inverted/posting_keys.h"

namespace aerolith {

/// Reads, at the statement's snapshot, the postings of one part whose terms begin with some bytes.
/// It fetches more at a time while it uses what it gets, and goes to the store's key where it skips
/// far. Between two fetches it holds nothing of the store, so a query may have thousands.
class PostingReader {
  public:
    /// The part and the bytes outlive it.
    PostingReader(const PostingPart& part, std::string_view term, ExecContext& context)
        : part_(part), term_(term), context_(context) {}

    /// To the next posting; false: there is none.
    Result<bool> next() { return next_from({}); }
    /// To the next whose row is not below this one. REQUIRES: the bytes are a whole term.
    Result<bool> next_from(std::string_view row);
    /// Instead of all these, where all rows are as long as this one, of at most 8 bytes: appends some
    /// of the next as numbers. Those below `row` may be left out. REQUIRES: as next_from().
    Result<bool> next_numbers(std::string_view row, std::vector<std::uint64_t>& out);
    /// To the first of the next term, however many rows this one has. REQUIRES: it is at one.
    Result<bool> next_term();
    /// Until it moves.
    std::string_view term() const { return block_.term(); }
    std::string_view row() const { return block_.row(); }

  private:
    Result<bool> open_block(std::string_view row);
    Status fetch(const std::string& start);
    Status read(KeySpan keys, std::size_t most);

    const PostingPart& part_;
    const std::string_view term_;
    ExecContext& context_;
    KeyValueBatch batch_;
    std::size_t at_ = 0;    // of the batch: the next to open
    std::size_t used_ = 0;  // of the batch: how many were
    bool is_last_batch_ = false;
    bool has_passed_term_ = false;  // all keys that begin with it have been fetched
    bool is_in_term_ = false;
    PostingBlockReader block_;
    std::string_view last_row_;  // of the block, if that ends within the term
    std::string wanted_;
};

}  // namespace aerolith
