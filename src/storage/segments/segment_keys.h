#pragma once

#include "storage/segments/packed_bytes.h"

namespace aerolith {

/// The keys of a columnar segment's rows and the boundaries of its blocks. Rows are numbered in key order. Immutable.
class SegmentKeys {
  public:
    struct Block {
        std::uint32_t first = 0, rows = 0;
        std::string first_key;
        std::size_t prefix_size = 0;  // length of the keys' common prefix
        PackedBytes keys;             // the keys without their common prefix
        /// If all key suffixes have the same length of at most 8 bytes: that length, and the first and last suffix as
        /// big-endian numbers. Otherwise all are 0.
        std::size_t key_width = 0;
        std::uint64_t min_key = 0, greatest_key = 0;

        /// Like PackedBytes::find(), for a full key that is not less than `first_key`. If the keys are consecutive, as
        /// those from a sequence are, the position is computed without a search.
        std::pair<std::uint32_t, bool> find(std::string_view key, std::uint32_t from) const;
        void fields(auto& archive) {
            archive(first, rows, first_key, prefix_size, key_width, min_key, greatest_key);
        }
    };

    /// `ends` contains the end row of each block.
    SegmentKeys(std::span<const std::string_view> keys, std::vector<std::uint32_t> ends);
    /// Creates only the boundaries of the blocks. Such an object cannot find or return keys.
    explicit SegmentKeys(std::vector<std::uint32_t> ends);
    /// `encoded` must be the result of encode() for the same `ends`.
    SegmentKeys(std::vector<std::uint32_t> ends, std::string_view encoded);
    SegmentKeys(const SegmentKeys&) = delete;

    bool has_keys() const { return !bytes_.empty(); }
    /// Returns the keys in a format that may differ between server binaries. REQUIRES: has_keys().
    std::string encode() const;

    std::uint32_t rows() const { return ends_.back(); }
    /// Returns the blocks. There is always at least one, which may be empty.
    const std::vector<Block>& blocks() const { return blocks_; }
    const std::vector<std::uint32_t>& ends() const { return ends_; }
    /// Returns the index of the block that contains `row`, or of the last block if `row` is rows().
    std::size_t block_of(std::uint32_t row) const;
    std::size_t memory() const { return bytes_.capacity() + blocks_.capacity() * sizeof(Block); }

    struct Place {
        std::uint32_t row;  // first row whose key is not less than the search key
        bool is_taken;      // whether that row has exactly the search key
    };
    Place find(std::string_view key) const;

  private:
    const std::vector<std::uint32_t> ends_;
    std::string bytes_;
    std::vector<Block> blocks_;
};

}  // namespace aerolith
