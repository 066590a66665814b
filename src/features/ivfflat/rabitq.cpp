#include "features/ivfflat/rabitq.h"

#include <algorithm>
#include <bit>
#include <cmath>
#include <cstring>
#include <numbers>
#include <random>

namespace aerolith::ivf {
namespace {

/// An upper bound on the relative error of the sums in single precision, also those of the SQL operators.
constexpr float kRounding = 4e-6f;

float length_of(PointView point) {
    return std::sqrt(inner_product(point.data(), point.data(), point.size()));
}

}  // namespace

bool is_moderate(PointView point) {
    return length_of(point) < 1e15f;
}

float ListFactors::bound(const CodeFactors& factors, const char* code, PointView origin) const {
    const float product = code_product(code, origin.data(), origin.size());
    const float bound = base + (factors.offset + factors.scale * product) - spread * factors.error;
    return std::isfinite(bound) ? bound : -INFINITY;
}

// The rotation is a sequence of butterflies with random signs, like a randomized Hadamard transform, but for any even
// size. It is part of the stored format; the C++ standard defines the numbers of std::mt19937.
Quantizer::Quantizer(const VectorDistance& distance, std::size_t dimensions)
    : distance_(distance),
      dimensions_(dimensions),
      size_((dimensions + kBlock - 1) / kBlock * kBlock),
      stages_(2 * static_cast<std::size_t>(std::bit_width(size_))),
      signs_(size_ + stages_),
      rotated_(size_) {
    constexpr float kRootOfHalf = std::numbers::sqrt2_v<float> / 2;
    std::mt19937 random;  // NOLINT(cert-msc51-cpp): all nodes need the same numbers
    std::uint_fast32_t bits = 0;
    for (std::size_t i = 0; i < signs_.size(); ++i, bits >>= 1) {
        if (i % 32 == 0) bits = random();
        signs_[i] = bits & 1 ? kRootOfHalf : -kRootOfHalf;
    }
}

bool Quantizer::to_point(std::string_view value, Point& point) {
    if (!distance_.encode(value, dimensions_, elements_)) return false;
    point.assign(size_, 0);
    if (distance_.metric == VectorMetric::kHamming) {
        for (std::size_t i = 0; i < dimensions_; ++i)
            point[i] = elements_[i / 8] & (0x80 >> i % 8) ? 1 : 0;
    } else {
        std::memcpy(point.data(), elements_.data(), dimensions_ * sizeof(float));
    }
    for (std::size_t stage = 0; stage < stages_; ++stage) {
        butterfly(point.data(), &signs_[stage], rotated_.data(), size_);
        point.swap(rotated_);
    }
    return true;
}

// Let c be the centroid, r = point - c, u the code's vector, and s = <r, r> / <u, r>. For an origin q, the estimate of
// <q - c, r> is <q - c, s u>. Its error is <q - c, e>, where e = s u - r is orthogonal to r and has a random direction.
CodeFactors Quantizer::quantize(PointView point, PointView centroid, char* code) const {
    // The best distance between levels for a standard normal variable and 16 levels (Max, 1960).
    constexpr double kStep = 0.3352, kLevels = 1 << kCodeBits;
    std::memset(code, 0, code_bytes(size_));
    if (!is_moderate(point)) return {.error = INFINITY};
    const auto residual = [&](std::size_t i) { return double{point[i]} - centroid[i]; };
    double r_r = 0, c_r = 0, u_r = 0, u_u = 0, u_c = 0;
    for (std::size_t i = 0; i < size_; ++i) r_r += residual(i) * residual(i);
    if (r_r == 0) return {};
    const double levels_per_unit = std::sqrt(static_cast<double>(size_) / r_r) / kStep;
    for (std::size_t i = 0; i < size_; ++i) {
        const double r = residual(i);
        const auto level =
            static_cast<int>(std::clamp(r * levels_per_unit + kLevels / 2, 0.0, kLevels - 1));
        const std::size_t word = i / kBlock * kBlockWords + i % kBlockWords;
        const std::size_t bit = i % kBlock / kBlockWords * kCodeBits;
        code[4 * word + bit / 8] |= static_cast<char>(level << bit % 8);
        const double u = level - double{kMiddleLevel};
        c_r += centroid[i] * r, u_r += u * r, u_u += u * u, u_c += u * centroid[i];
    }
    const double s = r_r / u_r, error = std::sqrt(std::max(0.0, s * s * u_u - r_r));
    const bool is_product = distance_.metric == VectorMetric::kInnerProduct;
    const double weight = is_product ? 1 : 2, own = is_product ? -c_r : r_r * (1 - kRounding);
    return {static_cast<float>(own + weight * s * u_c), static_cast<float>(-weight * s),
            static_cast<float>(weight * error)};
}

float Quantizer::measure(PointView a, PointView b) const {
    return distance_.metric == VectorMetric::kInnerProduct
               ? -inner_product(a.data(), b.data(), size_)
               : squared_distance(a.data(), b.data(), size_);
}

ListFactors Quantizer::factors(PointView origin, PointView centroid, bool is_strict) const {
    constexpr float kStandardDeviations = 3;
    // CodeFactors::error is at least about this fraction of the length of the residual.
    constexpr float kRelativeError = 0.1f;
    const float apart = std::sqrt(squared_distance(origin.data(), centroid.data(), size_));
    const float share =
        is_strict ? 1 : kStandardDeviations / std::sqrt(static_cast<float>(size_ - 1));
    // Rounding errors grow with the lengths of the vectors, however near they are to each other.
    const float lengths = length_of(origin) + length_of(centroid);
    const bool subtracts_first =
        distance_.metric == VectorMetric::kEuclidean || distance_.metric == VectorMetric::kHamming;
    return {measure(origin, centroid) - kRounding * lengths * (subtracts_first ? apart : lengths),
            share * apart + kRounding / kRelativeError * lengths};
}

double Quantizer::to_distance(float measure) const {
    if (distance_.metric == VectorMetric::kEuclidean)
        return std::sqrt(std::max(0.0, double{measure}));
    return distance_.metric == VectorMetric::kCosine ? measure / 2 : measure;
}

}  // namespace aerolith::ivf
