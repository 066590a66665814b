#pragma once

#include <algorithm>
#include <bit>
#include <optional>

#include "common/bytes.h"

namespace aerolith {

/// PostgreSQL's numeric as bytes: `flags u8 | dscale u16 little endian | unscaled magnitude, little
/// endian, no high zero bytes`. flags: 1 negative, 2 NaN, 4 infinity. Value = magnitude /
/// 10^dscale; the magnitude is an integer of any size, so values below 2^128 unscaled take the fast
/// path of plain integers.
namespace numeric_flags {
inline constexpr std::uint8_t kNegative = 1, kNan = 2, kInfinity = 4;
}

inline constexpr int kNumericMaxScale = 16383;          // digits behind the point PostgreSQL stores
inline constexpr int kNumericMaxWeightDigits = 131072;  // and before it

/// A finite numeric whose digits fit a machine word, as most do: value / 10^scale. Whatever does not
/// fit is nothing here, and left to Numeric.
struct SmallNumeric {
    static constexpr std::size_t kHeadBytes = 3, kMostBytes = kHeadBytes + sizeof(std::int64_t);
    static constexpr int kMostPrintedScale = 20, kMostTextBytes = kMostPrintedScale + 3;

    std::int64_t value = 0;
    int scale = 0;

    static std::optional<SmallNumeric> decode(std::string_view bytes) {
        const std::size_t size = bytes.size();
        const auto flags = static_cast<std::uint8_t>(bytes[0]);
        if (size >= kMostBytes || flags > numeric_flags::kNegative) return std::nullopt;
        // The magnitude is what the last word has behind the head.
        std::uint64_t magnitude = 0;
        if (size >= 8)
            magnitude = load_little<std::uint64_t>(bytes.end() - 8) >> (kMostBytes - size) * 8;
        else if (size >= 4)
            magnitude = load_little<std::uint32_t>(bytes.end() - 4) >> (kHeadBytes + 4 - size) * 8;
        const auto whole = static_cast<std::int64_t>(magnitude);
        return SmallNumeric{flags ? -whole : whole, load_little<std::uint16_t>(bytes.data() + 1)};
    }
    /// `out` has room for kMostBytes.
    std::string_view encode(char* out) const {
        const auto bits = static_cast<std::uint64_t>(value),
                   magnitude = value < 0 ? 0 - bits : bits;
        out[0] = value < 0 ? numeric_flags::kNegative : 0;
        store_little(out + 1, static_cast<std::uint16_t>(scale));
        store_little(out + kHeadBytes, magnitude);
        return {out, kHeadBytes + (static_cast<std::size_t>(std::bit_width(magnitude)) + 7) / 8};
    }
    /// `room` has kMostTextBytes. REQUIRES: the scale is at most kMostPrintedScale.
    std::string_view print(char* room) const {
        char *const end = room + kMostTextBytes, *at = end;
        auto rest = static_cast<std::uint64_t>(value < 0 ? -value : value);
        for (int digits = 0; rest > 0 || digits <= scale; ++digits, rest /= 10) {
            if (digits == scale && scale > 0) *--at = '.';
            *--at = static_cast<char>('0' + rest % 10);
        }
        if (value < 0) *--at = '-';
        return {at, end};
    }
};

inline int magnitude_bits(std::int64_t value) {
    const auto bits = static_cast<std::uint64_t>(value);
    return static_cast<int>(std::bit_width(value < 0 ? 0 - bits : bits));
}

/// Gives both the greater scale; false: one does not fit then.
inline bool align_scales(SmallNumeric& left, SmallNumeric& right) {
    SmallNumeric& coarse = left.scale < right.scale ? left : right;
    for (const int scale = std::max(left.scale, right.scale); coarse.scale < scale; ++coarse.scale)
        if (__builtin_mul_overflow(coarse.value, 10, &coarse.value)) return false;
    return true;
}

inline std::optional<SmallNumeric> add_small(SmallNumeric left, SmallNumeric right) {
    if (!align_scales(left, right) || __builtin_add_overflow(left.value, right.value, &left.value))
        return std::nullopt;
    return left;
}

inline std::optional<SmallNumeric> subtract_small(SmallNumeric left, SmallNumeric right) {
    return add_small(left, {-right.value, right.scale});
}

inline std::optional<SmallNumeric> multiply_small(SmallNumeric left, SmallNumeric right) {
    left.scale += right.scale;
    if (left.scale > kNumericMaxScale ||
        __builtin_mul_overflow(left.value, right.value, &left.value))
        return std::nullopt;
    return left;
}

}  // namespace aerolith
