#pragma once

#include <cstdint>
#include <span>
#include <utility>

namespace aerolith {

// Inner loops of the vectorized kernels, compiled for the widest SIMD instructions that the processor supports.
// Arithmetic wraps on overflow, so callers must rule out overflow beforehand. `out` must have as many elements as the
// input.

/// Computes out[i] = values[i] * factor + addend.
void scale_and_shift(std::span<const std::int64_t> values, std::int64_t factor, std::int64_t addend,
                     std::int64_t* out);
/// Computes out[i] = lefts[i] * left_factor + rights[i] * right_factor.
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

/// Returns the minimum and maximum of `values`. REQUIRES: `values` is not empty.
std::pair<std::int16_t, std::int16_t> range_of(std::span<const std::int16_t> values);
std::pair<std::int32_t, std::int32_t> range_of(std::span<const std::int32_t> values);
std::pair<std::int64_t, std::int64_t> range_of(std::span<const std::int64_t> values);

/// Writes the indexes of the true elements to `out` in ascending order and returns their count.
std::size_t find_true(std::span<const bool> truths, std::uint32_t* out);

}  // namespace aerolith
