#pragma once

#include <array>
#include <span>
#include <string>
#include <string_view>
#include <vector>

#include "common/result.h"
#include "common/varint.h"

namespace aerolith {

// A block holds about 1 KB of postings, sorted by term and row key. This is an on-disk format: never change it. Numbers
// are varints (7 bits per byte) unless a type is given.
//
//   block = first_row_size first_row group*
//   group = shared suffix_size term_suffix rows_size row*   the rows of one term
//   row   = zigzag(difference) << 1                         the previous row key, with `difference` added
//                                                           to the number in its last 7 bytes
//         | (shared << 1 | 1) suffix_size row_suffix        any other row key
//         | 00 count (u8) bits (u8) min_delta lows highs    a pack of up to 64 rows; never first in a group
//
// `shared` is the length of the prefix in common with the previous term or row key. In a pack, each row is a delta
// above the previous one. The deltas minus `min_delta` are Rice-coded: `lows` holds the low `bits` bits of each, and
// `highs` holds the rest in unary (zeros followed by a one). Both are padded to whole bytes and filled from the lowest
// bit.
// A group's first row is encoded relative to the block's first row, so groups can be skipped without decoding. Rows
// with an integer key take about one byte.

inline constexpr std::size_t kRowsOfPack = 64;

/// Returns the error for a corrupt inverted index (SQLSTATE XX002).
Error corrupt_postings();

struct PostingBlock {
    std::string last;  ///< term and row of its last posting
    std::string bytes;
};

/// Encodes a sorted stream of postings into blocks.
class PostingBlockWriter {
  public:
    /// Appends postings of one term. REQUIRES: postings are added in ascending (term, row) order.
    void add(std::string_view term, std::span<const std::string_view> rows);
    /// Completes the last block, and removes and returns all blocks.
    std::vector<PostingBlock> finish();
    std::size_t complete_blocks() const { return blocks_.size(); }
    /// Removes and returns the complete blocks; finish() returns only the later ones.
    std::vector<PostingBlock> take_complete_blocks() { return std::exchange(blocks_, {}); }

  private:
    bool is_full() const;
    void add_row(std::string_view before, std::string_view row);
    void end_pack();
    void end_group();
    void end_block();

    std::vector<PostingBlock> blocks_;
    std::size_t rows_ = 0;              // in the current block
    std::vector<std::uint32_t> steps_;  // deltas not yet written to group_
    std::string block_, group_;         // group_: only its rows
    std::string first_row_, term_, row_;
};

/// Iterates over the postings of a block, which must outlive the reader. Never reads out of bounds: on corrupt input
/// the iteration ends and status() returns an error.
class PostingBlockReader {
  public:
    /// Creates a reader with no postings.
    PostingBlockReader() = default;
    void open(std::string_view block);
    /// Makes the reader iterate over just this one posting instead of an encoded block.
    void open_single(std::string_view term, std::string_view row);

    /// Moves to the next term, before its first row. Returns false at the end of the block.
    bool next_term();
    /// Moves to the term's next row. Returns false if there is none.
    bool next_row();
    /// Moves to the term's next row that is >= `row`. Returns false if there is none.
    bool next_row_from(std::string_view row);
    /// Appends all rows of the term, interpreted as big-endian integers. A row that is not `width` bytes long counts as
    /// corruption. REQUIRES: 1 <= width <= 8, and the reader is before the term's first row.
    void append_numbers(std::size_t width, std::vector<std::uint64_t>& out);
    std::string_view term() const { return term_; }
    std::string_view row() const { return row_; }
    Status status() const { return is_corrupt_ ? Status(corrupt_postings()) : Status(); }

  private:
    bool fail();
    /// Decodes a pack (up to 64 Rice-coded row deltas) from `rows_` into `out`. Returns its number of rows, or 0 if it
    /// is corrupt.
    std::size_t unpack(std::uint64_t before, std::uint64_t* out);
    /// Moves to the given row, counted from 1, among those that unpack() has decoded.
    void step_to(std::size_t row);

    std::string_view rest_, rows_, first_row_;
    std::string term_, row_;
    std::array<std::uint64_t, 1 + kRowsOfPack> sums_;  // prefix sums of the decoded row deltas
    std::size_t step_at_ = 0, step_count_ = 0;
    bool is_single_ = false, is_at_first_row_ = false, is_corrupt_ = false;
};

}  // namespace aerolith
