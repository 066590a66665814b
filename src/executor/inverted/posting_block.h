#pragma once

#include <array>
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
//         | 00 count (u8) bits (u8) least lows highs   not as the first: a pack of up to 64 rows, each
//                                                      a step above the last
// Steps less `least` are Rice codes: `lows` has so many bits of each, `highs` for the rest as many
// zeros and a one. Both fill whole bytes, from the lowest bit on.
// A group's first row is told from the block's first, so groups are skipped without being read.
// Rows of an integer key take about a byte.

inline constexpr std::size_t kRowsOfPack = 64;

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
    std::size_t rows_ = 0;              // of the block
    std::vector<std::uint32_t> steps_;  // not yet in the group
    std::string block_, group_;         // group_: only its rows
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
    /// of another is damage. It is before the term's first row.
    void append_numbers(std::size_t width, std::vector<std::uint64_t>& out);
    std::string_view term() const { return term_; }
    std::string_view row() const { return row_; }
    Status status() const { return is_damaged_ ? Status(damaged_postings()) : Status(); }

  private:
    bool fail();
    /// Takes a pack from `rows_`: how many rows it has, whose numbers go to `out`; 0: it is damaged.
    std::size_t unpack(std::uint64_t before, std::uint64_t* out);
    /// To that row of the pack, counted from 1.
    void step_to(std::size_t row);

    std::string_view rest_, rows_, first_row_;
    std::string term_, row_;
    std::array<std::uint64_t, 1 + kRowsOfPack> sums_;  // of the first steps of the pack
    std::size_t step_at_ = 0, step_count_ = 0;
    bool is_single_ = false, is_at_first_row_ = false, is_damaged_ = false;
};

}  // namespace aerolith
