#pragma once

#include <array>
#include <cstdint>
#include <string>
#include <vector>

#include "common/result.h"

namespace aerolith {

/// A blocked Bloom filter over key hashes, with one memory access per lookup (Putze, Sanders, Singler 2007). The false
/// positive rate is about 1%.
class KeyFilter {
  public:
    static constexpr std::size_t kMaxBytes = 4u << 20;
    /// Returns the filter size in bytes for `keys` keys, or 0 if that would exceed kMaxBytes.
    static std::size_t bytes_for(double keys);

    /// Creates an empty filter, which ignores add() and passes every key.
    KeyFilter() = default;
    /// `bytes` is a result of bytes_for(). 0 creates an empty filter.
    explicit KeyFilter(std::size_t bytes) : blocks_(bytes / sizeof(Block)) {}
    /// Parses the output of encode(). Safe on untrusted input; fails with SQLSTATE 08P01 on an invalid size.
    static Result<KeyFilter> decode(std::string_view bytes);
    std::string encode() const;

    bool is_empty() const { return blocks_.empty(); }
    void add(std::uint64_t hash);
    bool may_have(std::uint64_t hash) const;
    /// Merges the keys of `other` into this filter. Returns false, and does nothing, if the sizes differ.
    [[nodiscard]] bool add_all(const KeyFilter& other);

  private:
    using Block = std::array<std::uint32_t, 8>;

    static Block bits_of(std::uint64_t hash);
    std::size_t block_of(std::uint64_t hash) const {
        return static_cast<std::size_t>((hash >> 32) * blocks_.size() >> 32);
    }

    std::vector<Block> blocks_;
};

/// How one side of a partitioned join uses Bloom filters.
struct KeyFiltering {
    /// Rows whose keys fail this filter are dropped. An empty filter keeps all rows.
    KeyFilter partners;
    std::size_t filter_bytes = 0;  ///< size of the filter to build from the kept rows; 0: none
};

}  // namespace aerolith
