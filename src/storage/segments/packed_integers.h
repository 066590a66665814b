#pragma once

#include <cstdint>
#include <span>
#include <vector>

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

/// Integers as distances from the least of them (frame of reference), each in as few whole bytes as
/// the greatest needs: 0, 1, 2, 4 or 8. Immutable.
class PackedIntegers {
  public:
    PackedIntegers() = default;
    explicit PackedIntegers(std::span<const std::int64_t> values);

    std::int64_t least() const { return least_; }
    std::int64_t greatest() const { return greatest_; }
    std::size_t bytes() const { return bytes_.size(); }

    /// Calls `use(at)`, where `at(i)` is the i-th integer: one loop for each width.
    template <class Use>
    decltype(auto) read(Use&& use) const {
        switch (width_) {
            case 0:
                return use([least = least_](std::size_t) { return least; });
            case 1:
                return use(reader<std::uint8_t>());
            case 2:
                return use(reader<std::uint16_t>());
            case 4:
                return use(reader<std::uint32_t>());
            default:
                return use(reader<std::uint64_t>());
        }
    }
    /// `out` gets the low bytes of each of the rows' integers.
    void unpack(BlockRows rows, std::size_t width, void* out) const;

  private:
    template <class Distance>
    auto reader() const {
        return [least = static_cast<std::uint64_t>(least_), bytes = bytes_.data()](std::size_t i) {
            return static_cast<std::int64_t>(least +
                                             load_little<Distance>(bytes + i * sizeof(Distance)));
        };
    }

    std::int64_t least_ = 0, greatest_ = 0;
    std::size_t width_ = 0;
    std::vector<char> bytes_;
};

}  // namespace aerolith
