#pragma once

#include <cstdint>
#include <span>
#include <utility>

namespace aerolith {

// The innermost loops of kernels, with the widest instructions that the processor has. Arithmetic wraps
// around: callers know that it will not. `out` has room for as many numbers as come in.

/// values * factor + addend
void scale_and_shift(std::span<const std::int64_t> values, std::int64_t factor, std::int64_t addend,
                     std::int64_t* out);
/// lefts * left_factor + rights * right_factor
void scale_and_add(std::span<const std::int64_t> lefts, std::int64_t left_factor,
                   const std::int64_t* rights, std::int64_t right_factor, std::int64_t* out);
void multiply_pairs(std::span<const std::int64_t> lefts, const std::int64_t* rights,
                    std::int64_t* out);

void widen(std::span<const std::int16_t> values, std::int64_t* out);
void widen(std::span<const std::int32_t> values, std::int64_t* out);
void widen(std::span<const std::int64_t> values, std::int64_t* out);

std::int64_t sum_of(std::span<const std::int16_t> values);
std::int64_t sum_of(std::span<const std::int32_t> values);
std::int64_t sum_of(std::span<const std::int64_t> values);

/// The least and the greatest. REQUIRES: there are some.
std::pair<std::int16_t, std::int16_t> range_of(std::span<const std::int16_t> values);
std::pair<std::int32_t, std::int32_t> range_of(std::span<const std::int32_t> values);
std::pair<std::int64_t, std::int64_t> range_of(std::span<const std::int64_t> values);

/// The places of those that are true; how many there are.
std::size_t find_true(std::span<const bool> truths, std::uint32_t* out);

}  // namespace aerolith
