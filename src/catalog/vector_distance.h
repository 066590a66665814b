#pragma once

#include <cstdint>
#include <string>
#include <string_view>

namespace aerolith {

/// The distances that an ivfflat index supports. The code of a value begins with its bits for kHamming, and otherwise with
/// its elements as floats, which for kCosine are scaled to unit length.
enum class VectorMetric : std::uint8_t { kOther, kEuclidean, kInnerProduct, kCosine, kHamming };

/// The distance of an operator class of a vector index. A search compares *codes*: values in a form that is fast to
/// compare. Codes are never stored in index entries, so their format may change with the version of the cache files.
struct VectorDistance {
    /// The size of every code is a multiple of this.
    static constexpr std::size_t kCodeUnit = 8;
    /// Returns a number, never NaN, that grows with the operator's result for the two values.
    using Measure = float (*)(std::string_view code, std::string_view other);

    std::string_view function;  ///< the name of the operator's NativeFunction
    std::int32_t max_dimensions = 0;
    /// Replaces `code` with the code of a stored value. Returns false if the value has other dimensions, or if its
    /// distances are undefined.
    bool (*encode)(std::string_view value, std::size_t dimensions, std::string& code) = nullptr;
    Measure measure = nullptr;
    VectorMetric metric = VectorMetric::kOther;
};

}  // namespace aerolith
