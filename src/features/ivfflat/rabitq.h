#pragma once

#include <span>
#include <vector>

#include "catalog/vector_distance.h"
#include "features/ivfflat/kernels.h"

// RaBitQ (Gao and Long, SIGMOD 2024), with several bits for each dimension (Gao et al., SIGMOD 2025). It rotates all
// vectors randomly, and rounds the difference between a vector and its list's centroid to a grid. The code gives an
// unbiased estimate of the distance from any other vector, with a known error.
namespace aerolith::ivf {

/// A value, padded with zeros to a multiple of kBlock dimensions, and rotated.
using Point = std::vector<float>;
using PointView = std::span<const float>;

/// Returns false for a point whose squared distances could overflow.
bool is_moderate(PointView point);

/// The numbers that are stored with a code.
struct CodeFactors {
    float offset = 0, scale = 0, error = 0;
};

/// The numbers of a search that are the same for all codes of one list.
struct ListFactors {
    float base = 0, spread = 0;

    /// Returns a lower bound of the measure between `origin` and a coded point, which is finite or minus infinity.
    float bound(const CodeFactors& factors, const char* code, PointView origin) const;
};

/// Converts the values of one index to points and codes. The *measure* of two points is their negative inner product for
/// VectorMetric::kInnerProduct, and otherwise their squared distance. Not thread-safe.
class Quantizer {
  public:
    Quantizer(const VectorDistance& distance, std::size_t dimensions);

    /// Returns the number of elements of a point.
    std::size_t size() const { return size_; }
    /// Returns false if the value has other dimensions, or if its distances are undefined.
    bool to_point(std::string_view value, Point& point);
    /// Writes code_bytes() bytes to `code`.
    CodeFactors quantize(PointView point, PointView centroid, char* code) const;

    float measure(PointView a, PointView b) const;
    /// Unless `is_strict`, the bounds are much closer, and a few in a thousand are too high.
    ListFactors factors(PointView origin, PointView centroid, bool is_strict) const;
    /// Converts a measure to the result of the operator.
    double to_distance(float measure) const;

  private:
    const VectorDistance& distance_;
    const std::size_t dimensions_, size_, stages_;
    std::vector<float> signs_;  // stage i of the rotation uses the elements from i on
    std::string elements_;
    Point rotated_;
};

}  // namespace aerolith::ivf
