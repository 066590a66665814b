#pragma once

#include <algorithm>
#include <bit>
#include <optional>

#include "common/bytes.h"

namespace aerolith {

/// The bits of the flags byte in the storage format of numeric. The format is `flags (u8) | dscale (u16) | magnitude`,
/// little endian, where the magnitude is an integer of any length without leading zero bytes. The value is magnitude /
/// 10^dscale. Magnitudes below 2^128 are processed as native integers.
namespace numeric_flags {
inline constexpr std::uint8_t kNegative = 1, kNan = 2, kInfinity = 4;
}

// PostgreSQL's limit on digits after the decimal point
inline constexpr int kNumericMaxScale = 16383;
// PostgreSQL's limit on digits before the decimal point
inline constexpr int kNumericMaxWeightDigits = 131072;

/// A finite numeric, value / 10^scale, whose digits fit in a 64-bit integer. This is the fast path for most values.
/// Operations return nullopt if a value does not fit, and the caller then falls back to Numeric.
struct SmallNumeric {
    static constexpr std::size_t kHeadBytes = 3, kMaxBytes = kHeadBytes + sizeof(std::int64_t);
    static constexpr int kMaxPrintedScale = 20, kMaxTextBytes = kMaxPrintedScale + 3;

    std::int64_t value = 0;
    int scale = 0;

    static std::optional<SmallNumeric> decode(std::string_view bytes) {
        const std::size_t size = bytes.size();
        const auto flags = static_cast<std::uint8_t>(bytes[0]);
        if (size >= kMaxBytes || flags > numeric_flags::kNegative) return std::nullopt;
        // Load the last word of the value and shift out the header bytes.
        std::uint64_t magnitude = 0;
        if (size >= 8)
            magnitude = load_little<std::uint64_t>(bytes.end() - 8) >> (kMaxBytes - size) * 8;
        else if (size >= 4)
            magnitude = load_little<std::uint32_t>(bytes.end() - 4) >> (kHeadBytes + 4 - size) * 8;
        const auto whole = static_cast<std::int64_t>(magnitude);
        return SmallNumeric{flags ? -whole : whole, load_little<std::uint16_t>(bytes.data() + 1)};
    }
    /// Writes the storage format to `out`, which must have space for kMaxBytes bytes, and returns the encoded bytes.
    std::string_view encode(char* out) const {
        const auto bits = static_cast<std::uint64_t>(value),
                   magnitude = value < 0 ? 0 - bits : bits;
        out[0] = value < 0 ? numeric_flags::kNegative : 0;
        store_little(out + 1, static_cast<std::uint16_t>(scale));
        store_little(out + kHeadBytes, magnitude);
        return {out, kHeadBytes + (static_cast<std::size_t>(std::bit_width(magnitude)) + 7) / 8};
    }
    /// Formats the value in `room`, which must have space for kMaxTextBytes bytes, and returns the text.
    /// REQUIRES: scale <= kMaxPrintedScale.
    std::string_view print(char* room) const {
        char *const end = room + kMaxTextBytes, *at = end;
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

/// Rescales both values to the greater of their scales. Returns false on overflow, leaving the values unspecified.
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
