#pragma once

#include <vector>

#include "types/type_info.h"

// The types vector, halfvec and sparsevec, with the behaviour that pgvector 0.8 documents. They share one stored format,
// so one kernel serves all three. It is little-endian:
//   header     u32: the Kind in the two highest bits, and the number of dimensions
//   vector     f32 for each dimension
//   halfvec    f16 for each dimension
//   sparsevec  u32 index and f32 for each non-zero element, by ascending index from 0
namespace aerolith::embedding {

enum class Kind : std::uint8_t { kVector, kHalf, kSparse };

/// Returns the name of the SQL type.
std::string_view name_of(Kind kind);
/// The limit on the dimensions of a dense vector, and on the non-zero elements of a sparse one.
inline constexpr std::size_t kMaxElements = 16'000;
inline std::int64_t max_dimensions(Kind kind) {
    return kind == Kind::kSparse ? 1'000'000'000 : kMaxElements;
}
/// Fails with 22000 below one dimension, and with 54000 above max_dimensions().
Status check_dimensions(Kind kind, std::int64_t dimensions);
/// Fails with 54000 above kMaxElements.
Status check_element_count(Kind kind, std::size_t count);

/// Converts to IEEE 754 binary16, rounding to even. Returns an infinity on overflow.
std::uint16_t to_half(float value);
float from_half(std::uint16_t bits);

/// A decoded value of any of the three types.
struct Embedding {
    Embedding(Kind kind, std::size_t dimensions) : kind(kind), dimensions(dimensions) {}
    explicit Embedding(std::string_view stored);

    std::uint32_t index(std::size_t element) const {
        return indexes.empty() ? static_cast<std::uint32_t>(element) : indexes[element];
    }
    /// Returns `value` with the precision of this type.
    float rounded(float value) const {
        return kind == Kind::kHalf ? from_half(to_half(value)) : value;
    }
    /// Fails with 22000 unless `other` has as many dimensions.
    Status check_same_dimensions(const Embedding& other) const;
    /// Appends the stored form. Fails if an element is not finite, if a limit is exceeded, or if the dimensions differ
    /// from a `typmod` other than -1. REQUIRES: `indexes` ascend and are below `dimensions`.
    Status store(std::string& out, std::int32_t typmod = -1) const;

    Kind kind;
    std::size_t dimensions;
    std::vector<float> values;
    std::vector<std::uint32_t>
        indexes;  ///< of `values`; may be empty if they are the leading elements
};

/// Fills in the formats, the ordering and the modifier of a type.
template <Kind kind>
void describe(TypeInfo& type);

}  // namespace aerolith::embedding
