#pragma once

#include <string_view>

#include "storage/segments/packed_integers.h"

namespace aerolith {

/// Byte strings side by side, to be read where they lie. Immutable.
class PackedBytes {
  public:
    PackedBytes() = default;
    /// Their bytes go to `room`, which moves behind them. It outlives this.
    PackedBytes(std::span<const std::string_view> values, char*& room);

    std::string_view at(std::size_t i) const;
    /// The first of those from `from` to before `end` that is not less, and whether it is equal.
    /// REQUIRES: they ascend. Fast where it is near.
    std::pair<std::uint32_t, bool> find(std::string_view value, std::uint32_t from,
                                        std::uint32_t end) const;
    /// Views that live as long as this does.
    void unpack(BlockRows rows, std::string_view* out) const;
    std::size_t bytes() const {
        return static_cast<std::size_t>(starts_.greatest()) + starts_.bytes();
    }

  private:
    const char* bytes_ = nullptr;
    PackedIntegers starts_;  // and the end of the last
};

}  // namespace aerolith
