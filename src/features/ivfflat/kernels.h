#pragma once

#include <cstddef>

// The inner loops of the index, which are compiled for several instruction sets and may round differently on each CPU.
// Every `size` is a number of dimensions, and a multiple of kBlock.
namespace aerolith::ivf {

inline constexpr std::size_t kBlock = 64;
/// A code has kCodeBits bits for each dimension, in kBlockWords u32 words for each block. The dimensions of a block are
/// first in the lowest bits of each of its words, then in the next higher bits, and so on. Part of the stored format.
inline constexpr std::size_t kCodeBits = 4, kBlockWords = kBlock * kCodeBits / 32;
/// A dimension is coded as a level from 0 to 2^kCodeBits - 1, which stands for its difference from this number.
inline constexpr float kMiddleLevel = ((1 << kCodeBits) - 1) / 2.0f;

constexpr std::size_t code_bytes(std::size_t size) {
    return size * kCodeBits / 8;
}

float squared_distance(const float* a, const float* b, std::size_t size);
float inner_product(const float* a, const float* b, std::size_t size);
/// Returns the inner product of `point` and the vector that `code` stands for.
float code_product(const char* code, const float* point, std::size_t size);
/// Applies an orthogonal map: multiplies `in` by `factors`, each of which is plus or minus the square root of a half,
/// and interleaves the sums and differences of the two halves in `out`.
void butterfly(const float* in, const float* factors, float* out, std::size_t size);

}  // namespace aerolith::ivf
