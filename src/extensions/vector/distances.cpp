#include "extensions/vector/distances.h"

#include <bit>
#include <cmath>
#include <numbers>
#include <numeric>

#include "extensions/vector/embedding.h"
#include "types/bits/bits.h"

namespace aerolith::embedding {
namespace {

/// The elements of two vectors in every dimension where either is stored.
struct Operands {
    std::vector<float> left, right;

    /// Adds up `term` over the dimensions. Independent partial sums let the compiler use SIMD, and their fixed order
    /// gives the same result on every node.
    double sum(auto term) const {
        constexpr std::size_t kLanes = 8;
        float sums[kLanes] = {};
        std::size_t i = 0;
        for (; i + kLanes <= left.size(); i += kLanes)
            for (std::size_t lane = 0; lane < kLanes; ++lane)
                sums[lane] += term(left[i + lane], right[i + lane]);
        float total = std::accumulate(sums, sums + kLanes, 0.0f);
        for (; i < left.size(); ++i) total += term(left[i], right[i]);
        return total;
    }
};

Result<Operands> aligned(std::string_view left, std::string_view right) {
    Embedding a(left), b(right);
    TRY(a.check_same_dimensions(b));
    if (a.kind != Kind::kSparse) return Operands{std::move(a.values), std::move(b.values)};
    a.indexes.push_back(UINT32_MAX);
    b.indexes.push_back(UINT32_MAX);
    Operands both;
    for (std::size_t i = 0, j = 0; i < a.values.size() || j < b.values.size();) {
        const std::uint32_t next = std::min(a.indexes[i], b.indexes[j]);
        both.left.push_back(a.indexes[i] == next ? a.values[i++] : 0);
        both.right.push_back(b.indexes[j] == next ? b.values[j++] : 0);
    }
    return both;
}

Result<double> count_bits(std::string_view left, std::string_view right, auto combine) {
    const Bits a = Bits::load(left), b = Bits::load(right);
    if (a.size() != b.size())
        return error(SqlState::kDataException, "different bit lengths {} and {}", a.size(),
                     b.size());
    std::int64_t count = 0;
    for (std::size_t i = 0; i < a.bytes().size(); ++i)
        count += std::popcount(static_cast<std::uint8_t>(combine(a.bytes()[i], b.bytes()[i])));
    return static_cast<double>(count);
}

}  // namespace

Result<double> l1_distance(std::string_view left, std::string_view right) {
    return TRY(aligned(left, right)).sum([](float a, float b) { return std::abs(a - b); });
}

Result<double> l2_squared_distance(std::string_view left, std::string_view right) {
    return TRY(aligned(left, right)).sum([](float a, float b) { return (a - b) * (a - b); });
}

Result<double> l2_distance(std::string_view left, std::string_view right) {
    return std::sqrt(TRY(l2_squared_distance(left, right)));
}

Result<double> inner_product(std::string_view left, std::string_view right) {
    return TRY(aligned(left, right)).sum(std::multiplies());
}

Result<double> negative_inner_product(std::string_view left, std::string_view right) {
    return -TRY(inner_product(left, right));
}

Result<double> cosine_distance(std::string_view left, std::string_view right) {
    const Operands both = TRY(aligned(left, right));
    const double norms = both.sum([](float a, float) { return a * a; }) *
                         both.sum([](float, float b) { return b * b; });
    const double similarity = both.sum(std::multiplies()) / std::sqrt(norms);
    return std::isnan(similarity) ? double{NAN} : 1 - std::clamp(similarity, -1.0, 1.0);
}

Result<double> spherical_distance(std::string_view left, std::string_view right) {
    const double product = TRY(inner_product(left, right));
    return std::acos(std::clamp(product, -1.0, 1.0)) / std::numbers::pi;
}

Result<double> hamming_distance(std::string_view left, std::string_view right) {
    return count_bits(left, right, std::bit_xor());
}

Result<double> jaccard_distance(std::string_view left, std::string_view right) {
    const double common = TRY(count_bits(left, right, std::bit_and()));
    if (common == 0) return 1.0;
    return 1 - common / TRY(count_bits(left, right, std::bit_or()));
}

}  // namespace aerolith::embedding
