#pragma once

#include "types/numeric/small_numeric.h"

namespace aerolith {

/// A finite numeric, value / 10^scale, with a magnitude of up to 127 bits, which covers all values of up to 38 digits.
/// It is the 128-bit counterpart of SmallNumeric.
struct WideNumeric {
    using Magnitude = unsigned __int128;
    static constexpr std::size_t kHeadBytes = SmallNumeric::kHeadBytes,
                                 kMaxBytes = kHeadBytes + sizeof(Magnitude);

    __int128 value = 0;
    int scale = 0;

    static std::optional<WideNumeric> decode(std::string_view bytes) {
        const std::size_t size = bytes.size();
        if (size < SmallNumeric::kMaxBytes) {
            const std::optional<SmallNumeric> small = SmallNumeric::decode(bytes);
            return small ? std::optional(WideNumeric{small->value, small->scale}) : std::nullopt;
        }
        const auto flags = static_cast<std::uint8_t>(bytes[0]);
        if (size > kMaxBytes || flags > numeric_flags::kNegative) return std::nullopt;
        // The two 8-byte loads may overlap; the overlapping bits are identical.
        const Magnitude last = load_little<std::uint64_t>(bytes.end() - 8);
        const auto whole =
            static_cast<__int128>(last << (size - SmallNumeric::kMaxBytes) * 8 |
                                  load_little<std::uint64_t>(bytes.data() + kHeadBytes));
        if (whole < 0) return std::nullopt;
        return WideNumeric{flags ? -whole : whole, load_little<std::uint16_t>(bytes.data() + 1)};
    }
    /// Writes the storage format to `out`, which must have space for kMaxBytes bytes, and returns the encoded bytes.
    std::string_view encode(char* out) const {
        const Magnitude bits = magnitude();
        out[0] = value < 0 ? numeric_flags::kNegative : 0;
        store_little(out + 1, static_cast<std::uint16_t>(scale));
        store_little(out + kHeadBytes, static_cast<std::uint64_t>(bits));
        store_little(out + kHeadBytes + 8, static_cast<std::uint64_t>(bits >> 64));
        return {out, kHeadBytes + (static_cast<std::size_t>(width_of(bits)) + 7) / 8};
    }

    Magnitude magnitude() const {
        return value < 0 ? 0 - static_cast<Magnitude>(value) : static_cast<Magnitude>(value);
    }
    static int width_of(Magnitude bits) {
        const auto high = static_cast<std::uint64_t>(bits >> 64);
        return static_cast<int>(high ? 64 + std::bit_width(high)
                                     : std::bit_width(static_cast<std::uint64_t>(bits)));
    }
};

}  // namespace aerolith
