#pragma once

#include <string_view>

#include "storage/segments/packed_integers.h"

namespace aerolith {

/// A read-only view of contiguously packed byte strings, accessed without copying. The format may differ between server
/// binaries.
class PackedBytes {
  public:
    /// Appends the encoding of `values` to `out`.
    static void write(std::span<const std::string_view> values, std::string& out);

    PackedBytes() = default;
    /// Creates a view of the output of write() and removes it from the front of `bytes`.
    explicit PackedBytes(std::string_view& bytes);

    std::uint32_t size() const { return count_; }
    std::string_view at(std::size_t i) const {
        if (!starts_) return {bytes_ + i * width_, width_};
        const auto start = load_little<std::uint32_t>(starts_ + i * 4);
        return {bytes_ + start, load_little<std::uint32_t>(starts_ + i * 4 + 4) - start};
    }
    /// Returns the position of the first string at or after `from` that is not less than `value`, and whether it is
    /// equal. Uses galloping search, so it is fastest if the result is near `from`.
    /// REQUIRES: the strings are sorted.
    std::pair<std::uint32_t, bool> find(std::string_view value, std::uint32_t from) const;
    /// Stores a view of each selected string in `out`.
    void unpack(BlockRows rows, std::string_view* out) const;

  private:
    static constexpr std::uint32_t kVarying = UINT32_MAX;

    std::uint32_t count_ = 0, width_ = 0;
    const char* starts_ = nullptr;  // count_ + 1 offsets; null if all have one width
    const char* bytes_ = nullptr;
};

}  // namespace aerolith
