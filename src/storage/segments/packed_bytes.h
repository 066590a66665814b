#pragma once

#include <string_view>

#include "storage/segments/packed_integers.h"

namespace aerolith {

/// Byte strings side by side, to be read where they lie. A view of bytes that only this program reads.
class PackedBytes {
  public:
    /// Appends them.
    static void write(std::span<const std::string_view> values, std::string& out);

    PackedBytes() = default;
    /// Takes from the front what write() has made.
    explicit PackedBytes(std::string_view& bytes);

    std::uint32_t size() const { return count_; }
    std::string_view at(std::size_t i) const {
        if (!starts_) return {bytes_ + i * width_, width_};
        const auto start = load_little<std::uint32_t>(starts_ + i * 4);
        return {bytes_ + start, load_little<std::uint32_t>(starts_ + i * 4 + 4) - start};
    }
    /// The first of those from `from` on that is not less, and whether it is equal.
    /// REQUIRES: they ascend. Fast where it is near.
    std::pair<std::uint32_t, bool> find(std::string_view value, std::uint32_t from) const;
    void unpack(BlockRows rows, std::string_view* out) const;

  private:
    static constexpr std::uint32_t kVarying = UINT32_MAX;

    std::uint32_t count_ = 0, width_ = 0;
    const char* starts_ = nullptr;  // and the end of the last; null: all have one width
    const char* bytes_ = nullptr;
};

}  // namespace aerolith
