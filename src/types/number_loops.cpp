#include "types/number_loops.h"

#include <algorithm>
#include <array>
#include <bit>

#include "common/bytes.h"
#include "common/vectorised.h"

namespace aerolith {
namespace {

std::int64_t wrapped_product(std::int64_t left, std::int64_t right) {
    return static_cast<std::int64_t>(static_cast<std::uint64_t>(left) *
                                     static_cast<std::uint64_t>(right));
}

std::int64_t wrapped_sum(std::int64_t left, std::int64_t right) {
    return static_cast<std::int64_t>(static_cast<std::uint64_t>(left) +
                                     static_cast<std::uint64_t>(right));
}

template <class T>
std::int64_t add_up(std::span<const T> values) {
    std::int64_t sum = 0;
    for (const T value : values) sum = wrapped_sum(sum, value);
    return sum;
}

template <class T>
std::pair<T, T> find_range(std::span<const T> values) {
    T least = values[0], greatest = values[0];
    for (const T value : values) {
        least = value < least ? value : least;
        greatest = value > greatest ? value : greatest;
    }
    return {least, greatest};
}

/// For each 8-bit mask, the positions of its set bits, padded with zeros.
constexpr auto kTruePlaces = [] {
    std::array<std::array<std::uint32_t, 8>, 256> places{};
    for (std::uint32_t bits = 0; bits < places.size(); ++bits)
        for (std::uint32_t place = 0, found = 0; place < 8; ++place)
            if (bits >> place & 1) places[bits][found++] = place;
    return places;
}();

}  // namespace

VECTORISED void scale_and_shift(std::span<const std::int64_t> values, std::int64_t factor,
                                std::int64_t addend, std::int64_t* out) {
    for (std::size_t i = 0; i < values.size(); ++i)
        out[i] = wrapped_sum(wrapped_product(values[i], factor), addend);
}

VECTORISED void scale_and_add(std::span<const std::int64_t> lefts, std::int64_t left_factor,
                              const std::int64_t* rights, std::int64_t right_factor,
                              std::int64_t* out) {
    for (std::size_t i = 0; i < lefts.size(); ++i)
        out[i] = wrapped_sum(wrapped_product(lefts[i], left_factor),
                             wrapped_product(rights[i], right_factor));
}

VECTORISED void multiply_pairs(std::span<const std::int64_t> lefts, const std::int64_t* rights,
                               std::int64_t* out) {
    for (std::size_t i = 0; i < lefts.size(); ++i) out[i] = wrapped_product(lefts[i], rights[i]);
}

VECTORISED void widen(std::span<const std::int16_t> values, std::int64_t* out) {
    std::copy(values.begin(), values.end(), out);
}

VECTORISED void widen(std::span<const std::int32_t> values, std::int64_t* out) {
    std::copy(values.begin(), values.end(), out);
}

void widen(std::span<const std::int64_t> values, std::int64_t* out) {
    std::copy(values.begin(), values.end(), out);
}

VECTORISED std::int64_t sum_of(std::span<const std::int16_t> values) {
    return add_up(values);
}

VECTORISED std::int64_t sum_of(std::span<const std::int32_t> values) {
    return add_up(values);
}

VECTORISED std::int64_t sum_of(std::span<const std::int64_t> values) {
    return add_up(values);
}

VECTORISED std::pair<std::int16_t, std::int16_t> range_of(std::span<const std::int16_t> values) {
    return find_range(values);
}

VECTORISED std::pair<std::int32_t, std::int32_t> range_of(std::span<const std::int32_t> values) {
    return find_range(values);
}

VECTORISED std::pair<std::int64_t, std::int64_t> range_of(std::span<const std::int64_t> values) {
    return find_range(values);
}

/// Avoids unpredictable branches: each step writes eight indexes, and the next step overwrites the unused ones.
VECTORISED std::size_t find_true(std::span<const bool> truths, std::uint32_t* out) {
    using Eight = std::uint32_t __attribute__((vector_size(32)));
    constexpr std::uint64_t kLowBitsToLastByte = 0x0102040810204080;
    std::size_t found = 0;
    std::uint32_t at = 0;
    for (; at + 8 <= truths.size(); at += 8) {
        const auto bytes = load_little<std::uint64_t>(reinterpret_cast<const char*>(&truths[at]));
        const std::uint64_t bits = bytes * kLowBitsToLastByte >> 56;
        Eight places;
        std::memcpy(&places, &kTruePlaces[bits], sizeof places);
        places += at;
        std::memcpy(out + found, &places, sizeof places);
        found += static_cast<std::size_t>(std::popcount(bits));
    }
    for (; at < truths.size(); ++at) {
        out[found] = at;
        found += truths[at];
    }
    return found;
}

}  // namespace aerolith
