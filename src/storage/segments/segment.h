#pragma once

#include "storage/key_value.h"
#include "storage/ordered_store.h"
#include "storage/segments/column_block.h"
#include "storage/segments/dictionary.h"
#include "storage/segments/row_shape.h"
#include "storage/timestamp.h"

namespace aerolith {

struct SegmentSizes {
    std::size_t rows = 65536, bytes = 16u << 20;
    /// What is read at once stays in the processor's cache until it is used.
    std::size_t block_rows = kVectorSize, block_bytes = 1u << 20;
};

/// The newest rows of a span of keys at one moment, column by column, in memory. Rows are numbered
/// in the order of their keys. Immutable.
class Segment {
  public:
    struct Block {
        std::uint32_t first = 0, rows = 0;
        std::string key_prefix;
        PackedBytes keys;  // behind it
        std::vector<ColumnBlock> columns;
        std::string first_key;
        /// Where all keys have as many bytes behind the prefix, at most 8: how many, and the first
        /// and the last of them as numbers. Else 0.
        std::size_t key_width = 0;
        std::uint64_t least_key = 0, greatest_key = 0;

        /// As PackedBytes::find(), of a whole key that is not below the first. Keys without gaps,
        /// as sequences make them, are not even looked at.
        std::pair<std::uint32_t, bool> find(std::string_view key, std::uint32_t from) const;
    };

    /// Of the first rows of the span. XX001: one of them does not have the shape; 54000: it is
    /// longer than a segment.
    static Result<std::shared_ptr<const Segment>> build(OrderedStore& store, KeySpan span,
                                                        RowShapePtr shape, SegmentSizes sizes);

    const KeySpan& span() const { return span_; }
    const RowShape& shape() const { return *shape_; }
    /// The last commit that it knows of: an older snapshot may see other rows.
    Timestamp newest() const { return newest_; }
    std::uint32_t rows() const { return blocks_.back().first + blocks_.back().rows; }
    std::size_t bytes() const { return bytes_; }
    /// At least one, which may be empty.
    const std::vector<Block>& blocks() const { return blocks_; }
    /// Null: the column's blocks have values, not codes.
    const Dictionary* dictionary(std::size_t column) const {
        return dictionaries_[column] ? &*dictionaries_[column] : nullptr;
    }

    struct Place {
        std::uint32_t row;  // the first whose key is not less
        bool is_taken;      // by this key
    };
    Place find(std::string_view key) const;

  private:
    struct Rows;
    Segment(KeySpan span, RowShapePtr shape) : span_(std::move(span)), shape_(std::move(shape)) {}
    Status read(OrderedStore& store, SegmentSizes sizes, Rows& rows);
    void cut_into_blocks(const Rows& rows, SegmentSizes sizes);
    char* make_room(std::size_t bytes);
    void add_column(const Rows& rows, std::size_t column);

    KeySpan span_;
    RowShapePtr shape_;
    Timestamp newest_;
    std::size_t bytes_ = 0;
    std::vector<std::unique_ptr<char[]>> rooms_;  // of the blocks' bytes
    std::vector<Block> blocks_;
    std::vector<std::optional<Dictionary>> dictionaries_;  // by column
};

using SegmentPtr = std::shared_ptr<const Segment>;

}  // namespace aerolith
