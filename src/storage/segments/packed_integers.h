#pragma once

#include <cstdint>
#include <span>
#include <string>

#include "common/bytes.h"

namespace aerolith {

/// Rows of a block: `count` of them from `from` on, or those that `picked` names.
struct BlockRows {
    std::uint32_t from = 0, count = 0;
    const std::uint32_t* picked = nullptr;

    std::uint32_t operator[](std::size_t i) const {
        return picked ? picked[i] : from + static_cast<std::uint32_t>(i);
    }
};

/// Integers as distances from the least of them (frame of reference), in as few bits as the greatest
/// needs, or in whole bytes where these are hardly more; or as runs of equal ones, where those are
/// long. A view of bytes that only this program reads.
class PackedIntegers {
  public:
    /// Appends them.
    static void write(std::span<const std::int64_t> values, std::string& out);

    PackedIntegers() = default;
    /// Takes from the front what write() has made.
    explicit PackedIntegers(std::string_view& bytes);

    std::int64_t least() const { return head_.least; }
    std::int64_t greatest() const { return head_.greatest; }
    /// `out` gets the low `width` bytes of each of the rows' integers: 1, 2, 4 or 8.
    void unpack(BlockRows rows, std::size_t width, void* out) const;

    struct Head {
        std::int64_t least = 0, greatest = 0;
        std::uint32_t bits = 0;  // of each distance
        std::uint32_t runs = 0;  // in their place: the end of each (u32), then the integers (i64)
        std::uint64_t bytes = 0;
    };

  private:
    Head head_;
    const char* bytes_ = nullptr;
};

}  // namespace aerolith
