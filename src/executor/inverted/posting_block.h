#pragma once

#include <span>
#include <string>
#include <string_view>
#include <vector>

#include "common/result.h"
#include "common/varint.h"

namespace aerolith {

// Postings in the order of their terms and rows, about a kilobyte of them. On disk: never change.
//
//   block = size first-row group*                      numbers are varints, 7 bits a byte
//   group = shared size rest-of-term size row*         shared: bytes as in the term before
//   row   = zigzag(difference) << 1                    the row before, with another number in its
//                                                      last 7 bytes
//         | shared << 1 | 1, size, rest-of-row
// A group's first row is told from the block's first, so groups are skipped without being read.
// Rows of an integer key take about a byte.

/// XX002
Error damaged_postings();

struct PostingBlock {
    std::string last;  ///< term and row of its last posting
    std::string bytes;
};

/// Cuts postings into blocks.
class PostingBlockWriter {
  public:
    /// REQUIRES: each comes behind the one before.
    void add(std::string_view term, std::span<const std::string_view> rows);
    /// REQUIRES: it comes behind the one before, or is that again, which gives false.
    bool add_unless_last(std::string_view term, std::string_view row);
    std::vector<PostingBlock> finish();

  private:
    void end_group();
    void end_block();

    std::vector<PostingBlock> blocks_;
    std::string block_, group_;  // group_: only its rows
    std::string first_row_, term_, row_;
};

/// Goes through a block, which outlives it. Whatever the bytes are it reads none beyond them; where
/// they make no sense it ends, and status() says so.
class PostingBlockReader {
  public:
    /// An empty one.
    PostingBlockReader() = default;
    void open(std::string_view block);
    /// As a block of this one posting.
    void open_single(std::string_view term, std::string_view row);

    /// To the next term, before its first row; false: there is none.
    bool next_term();
    /// false: the term has no more.
    bool next_row();
    /// The same for the next one that is not below `row`.
    bool next_row_from(std::string_view row);
    /// All rows that the term has left, as big-endian numbers. REQUIRES: `width` is from 1 to 8; a row
    /// of another is damage.
    void append_numbers(std::size_t width, std::vector<std::uint64_t>& out);
    std::string_view term() const { return term_; }
    std::string_view row() const { return row_; }
    Status status() const { return is_damaged_ ? Status(damaged_postings()) : Status(); }

  private:
    bool fail();

    std::string_view rest_, rows_, first_row_;
    std::string term_, row_;
    bool is_single_ = false, is_at_first_row_ = false, is_damaged_ = false;
};

}  // namespace aerolith
