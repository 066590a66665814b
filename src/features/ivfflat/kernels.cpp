#include "features/ivfflat/kernels.h"

#include <cstdint>
#include <cstring>

#include "common/vectorised.h"

namespace aerolith::ivf {
namespace {

constexpr std::size_t kLanes = kBlockWords, kSums = 4;
using Floats = float __attribute__((vector_size(4 * kLanes)));
using Words = std::int32_t __attribute__((vector_size(4 * kLanes)));

/// Several sums hide the latency of an addition.
[[gnu::always_inline]] inline float total(const Floats (&sums)[kSums]) {
    const Floats s = (sums[0] + sums[1]) + (sums[2] + sums[3]);
    return ((s[0] + s[4]) + (s[2] + s[6])) + ((s[1] + s[5]) + (s[3] + s[7]));
}

template <bool is_distance>
[[gnu::always_inline]] inline float sum_of_terms(const float* a, const float* b, std::size_t size) {
    Floats sums[kSums] = {};
    for (std::size_t at = 0; at < size; at += kSums * kLanes) {
        for (std::size_t i = 0; i < kSums; ++i) {
            Floats left, right;
            std::memcpy(&left, a + at + i * kLanes, sizeof left);
            std::memcpy(&right, b + at + i * kLanes, sizeof right);
            sums[i] += is_distance ? (left - right) * (left - right) : left * right;
        }
    }
    return total(sums);
}

}  // namespace

VECTORISED float squared_distance(const float* a, const float* b, std::size_t size) {
    return sum_of_terms<true>(a, b, size);
}

VECTORISED float inner_product(const float* a, const float* b, std::size_t size) {
    return sum_of_terms<false>(a, b, size);
}

VECTORISED float code_product(const char* code, const float* point, std::size_t size) {
    Floats sums[kSums] = {};
    for (std::size_t at = 0; at < size; at += kBlock) {
        Words words;
        std::memcpy(&words, code + code_bytes(at), sizeof words);
        for (std::size_t i = 0; i < kBlock / kLanes; ++i) {
            const Words levels =
                (words >> static_cast<int>(i * kCodeBits)) & ((1 << kCodeBits) - 1);
            Floats values;
            std::memcpy(&values, point + at + i * kLanes, sizeof values);
            sums[i % kSums] += (__builtin_convertvector(levels, Floats) - kMiddleLevel) * values;
        }
    }
    return total(sums);
}

VECTORISED void butterfly(const float* __restrict in, const float* __restrict factors,
                          float* __restrict out, std::size_t size) {
    for (std::size_t half = size / 2, i = 0; i < half; ++i) {
        const float low = in[i] * factors[i], high = in[half + i] * factors[half + i];
        out[2 * i] = low + high;
        out[2 * i + 1] = low - high;
    }
}

}  // namespace aerolith::ivf
