#include "extensions/vector/code_distances.h"

#include <algorithm>
#include <bit>
#include <cmath>
#include <cstdint>
#include <cstring>

#include "common/vectorised.h"

namespace aerolith::embedding {
namespace {

enum class Term : std::uint8_t { kAbsoluteDifference, kSquaredDifference, kNegativeProduct };

using Floats = float __attribute__((vector_size(kDenseCodeBlock / 2)));

/// `T` is float or Floats.
template <Term term, class T>
void add_term(T& sum, const T& a, const T& b) {
    if constexpr (term == Term::kAbsoluteDifference) sum += a > b ? a - b : b - a;
    if constexpr (term == Term::kSquaredDifference) sum += (a - b) * (a - b);
    if constexpr (term == Term::kNegativeProduct) sum -= a * b;
}

template <class T>
T element_at(std::string_view code, std::size_t offset) {
    T value;
    std::memcpy(&value, code.data() + offset, sizeof value);
    return value;
}

/// Products that overflow in both directions add up to NaN.
float comparable(float sum) {
    return std::isnan(sum) ? INFINITY : sum;
}

template <Term term>
[[gnu::always_inline]] inline float dense_sum(std::string_view a, std::string_view b) {
    const auto add = [&](Floats& sum, std::size_t at) {
        Floats left, right;
        std::memcpy(&left, a.data() + at, sizeof left);
        std::memcpy(&right, b.data() + at, sizeof right);
        add_term<term>(sum, left, right);
    };
    const std::size_t size = std::min(a.size(), b.size());
    Floats even{}, odd{};
    for (std::size_t at = 0; at + kDenseCodeBlock <= size; at += kDenseCodeBlock) {
        add(even, at);
        add(odd, at + sizeof(Floats));
    }
    const Floats s = even + odd;
    return comparable(((s[0] + s[4]) + (s[2] + s[6])) + ((s[1] + s[5]) + (s[3] + s[7])));
}

template <Term term>
float sparse_sum(std::string_view a, std::string_view b) {
    const auto next_index = [](std::string_view code) {
        return code.empty() ? UINT32_MAX : element_at<std::uint32_t>(code, 0);
    };
    const auto take = [](std::string_view& code) {
        const auto value = element_at<float>(code, sizeof(std::uint32_t));
        code.remove_prefix(sizeof(std::uint32_t) + sizeof(float));
        return value;
    };
    float sum = 0;
    while (!a.empty() || !b.empty()) {
        const std::uint32_t i = next_index(a), j = next_index(b);
        const float left = i <= j ? take(a) : 0, right = j <= i ? take(b) : 0;
        add_term<term>(sum, left, right);
    }
    return comparable(sum);
}

float count_ones(std::string_view a, std::string_view b, auto combine) {
    int count = 0;
    for (std::size_t at = 0; at < std::min(a.size(), b.size()); at += kBitCodeBlock)
        count += std::popcount(
            combine(element_at<std::uint64_t>(a, at), element_at<std::uint64_t>(b, at)));
    return static_cast<float>(count);
}

}  // namespace

VECTORISED float dense_l1(std::string_view a, std::string_view b) {
    return dense_sum<Term::kAbsoluteDifference>(a, b);
}

VECTORISED float dense_l2_squared(std::string_view a, std::string_view b) {
    return dense_sum<Term::kSquaredDifference>(a, b);
}

VECTORISED float dense_negative_product(std::string_view a, std::string_view b) {
    return dense_sum<Term::kNegativeProduct>(a, b);
}

float sparse_l1(std::string_view a, std::string_view b) {
    return sparse_sum<Term::kAbsoluteDifference>(a, b);
}

float sparse_l2_squared(std::string_view a, std::string_view b) {
    return sparse_sum<Term::kSquaredDifference>(a, b);
}

float sparse_negative_product(std::string_view a, std::string_view b) {
    return sparse_sum<Term::kNegativeProduct>(a, b);
}

float bits_hamming(std::string_view a, std::string_view b) {
    return count_ones(a, b, [](std::uint64_t x, std::uint64_t y) { return x ^ y; });
}

float bits_jaccard(std::string_view a, std::string_view b) {
    const float both = count_ones(a, b, [](std::uint64_t x, std::uint64_t y) { return x & y; });
    if (both == 0) return 1;
    return 1 - both / count_ones(a, b, [](std::uint64_t x, std::uint64_t y) { return x | y; });
}

}  // namespace aerolith::embedding
