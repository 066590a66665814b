#pragma once

#include "storage/segments/packed_bytes.h"

namespace aerolith {

/// The keys of a segment's rows, which are numbered in their order, and where its blocks end. Immutable.
class SegmentKeys {
  public:
    struct Block {
        std::uint32_t first = 0, rows = 0;
        std::string first_key;
        std::size_t prefix_size = 0;  // of all its keys
        PackedBytes keys;             // behind it
        /// Where all keys have as many bytes behind the prefix, at most 8: how many, and the first
        /// and the last of them as numbers. Else 0.
        std::size_t key_width = 0;
        std::uint64_t least_key = 0, greatest_key = 0;

        /// As PackedBytes::find(), of a whole key that is not below the first. Keys without gaps,
        /// as sequences make them, are not even looked at.
        std::pair<std::uint32_t, bool> find(std::string_view key, std::uint32_t from) const;
    };

    /// `ends`: of the blocks, as numbers of rows.
    SegmentKeys(std::span<const std::string_view> keys, std::vector<std::uint32_t> ends);
    SegmentKeys(const SegmentKeys&) = delete;

    std::uint32_t rows() const { return ends_.back(); }
    /// At least one, which may be empty.
    const std::vector<Block>& blocks() const { return blocks_; }
    const std::vector<std::uint32_t>& ends() const { return ends_; }
    /// Of the last one for the row behind all.
    std::size_t block_of(std::uint32_t row) const;
    std::size_t memory() const { return bytes_.capacity() + blocks_.capacity() * sizeof(Block); }

    struct Place {
        std::uint32_t row;  // the first whose key is not less
        bool is_taken;      // by this key
    };
    Place find(std::string_view key) const;

  private:
    const std::vector<std::uint32_t> ends_;
    std::string bytes_;
    std::vector<Block> blocks_;
};

}  // namespace aerolith
