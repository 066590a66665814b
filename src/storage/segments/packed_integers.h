#pragma once

#include <cstdint>
#include <span>
#include <string>

#include "common/bytes.h"

namespace aerolith {

/// Selects `count` rows of a block: those listed in `picked`, or consecutive rows starting at `from` if it is null.
struct BlockRows {
    std::uint32_t from = 0, count = 0;
    const std::uint32_t* picked = nullptr;

    std::uint32_t operator[](std::size_t i) const {
        return picked ? picked[i] : from + static_cast<std::uint32_t>(i);
    }
};

/// A read-only view of compressed integers. They are bit-packed as offsets from the minimum (frame of reference),
/// rounded up to whole bytes if that costs little, or run-length encoded if the runs are long. The format may differ
/// between server binaries.
class PackedIntegers {
  public:
    /// Appends the encoding of `values` to `out`.
    static void write(std::span<const std::int64_t> values, std::string& out);

    PackedIntegers() = default;
    /// Creates a view of the output of write() and removes it from the front of `bytes`.
    explicit PackedIntegers(std::string_view& bytes);

    std::int64_t least() const { return head_.least; }
    std::int64_t greatest() const { return head_.greatest; }
    /// Decodes the selected integers into the array `out`, each truncated to `width` bytes (1, 2, 4 or 8).
    void unpack(BlockRows rows, std::size_t width, void* out) const;

    struct Head {
        std::int64_t least = 0, greatest = 0;
        std::uint32_t bits = 0;  // bits per packed offset from `least`
        // The number of runs, or 0 if the integers are bit-packed. Run-length encoded data is the end of each run
        // (u32), followed by the value of each run (i64).
        std::uint32_t runs = 0;
        std::uint64_t bytes = 0;
    };

  private:
    Head head_;
    const char* bytes_ = nullptr;
};

}  // namespace aerolith
