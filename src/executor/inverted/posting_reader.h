#pragma once

#include "executor/context.h"
#include "executor/inverted/posting_block.h"
#include "executor/inverted/posting_keys.h"

namespace aerolith {

/// Reads the postings whose terms start with a given prefix from one component of an inverted index, at the statement's
/// snapshot. Fetches keys in batches that grow as long as their contents are used, and seeks in storage for long skips.
/// Holds no storage cursor between batches, so a query may have thousands of readers.
class PostingReader {
  public:
    /// `term` is the prefix of the terms to read. `part` and `term` must outlive the reader.
    PostingReader(const PostingPart& part, std::string_view term, ExecContext& context)
        : part_(part), term_(term), context_(context) {}

    /// Moves to the next posting. Returns false at the end.
    Result<bool> next() { return next_from({}); }
    /// Moves to the next posting whose row is >= `row`. REQUIRES: the reader was created for a complete term, not a
    /// prefix.
    Result<bool> next_from(std::string_view row);
    /// Bulk alternative to next_from() for row keys that all have the length of `row`, at most 8 bytes. Appends the
    /// next batch of rows as integers; rows below `row` may be omitted. Returns false at the end.
    /// REQUIRES: the reader was created for a complete term, not a prefix.
    Result<bool> next_numbers(std::string_view row, std::vector<std::uint64_t>& out);
    /// Skips to the first posting of the next term. Returns false at the end. REQUIRES: the reader is at a posting.
    Result<bool> next_term();
    /// term() and row() are valid until the reader moves.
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
    std::size_t at_ = 0;  // next entry of batch_ to open
    std::size_t used_ = 0;  // entries of batch_ opened so far
    bool is_last_batch_ = false;
    bool has_passed_term_ = false;  // all keys with the prefix were fetched
    bool is_in_term_ = false;
    PostingBlockReader block_;
    std::string_view last_row_;  // of the block, if it ends within the term
    std::string wanted_;
};

}  // namespace aerolith
