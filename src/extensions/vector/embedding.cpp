#include "extensions/vector/embedding.h"

#include <bit>

#include "common/bytes.h"
#include "types/floating/floating.h"

namespace aerolith::embedding {
namespace {

constexpr int kKindShift = 30;
constexpr std::uint16_t kHalfSign = 0x8000, kHalfInfinity = 0x7C00;

}  // namespace

std::string_view name_of(Kind kind) {
    return kind == Kind::kVector ? "vector" : kind == Kind::kHalf ? "halfvec" : "sparsevec";
}

Status check_dimensions(Kind kind, std::int64_t dimensions) {
    if (dimensions < 1)
        return error(SqlState::kDataException, "{} must have at least 1 dimension", name_of(kind));
    if (dimensions <= max_dimensions(kind)) return {};
    return error(SqlState::kProgramLimitExceeded, "{} cannot have more than {} dimensions",
                 name_of(kind), max_dimensions(kind));
}

Status check_element_count(Kind kind, std::size_t count) {
    if (count <= kMaxElements) return {};
    return error(SqlState::kProgramLimitExceeded, "{} cannot have more than {} {}", name_of(kind),
                 kMaxElements, kind == Kind::kSparse ? "non-zero elements" : "dimensions");
}

std::uint16_t to_half(float value) {
    const float magnitude = std::abs(value);
    int bits = kHalfInfinity;
    if (magnitude < 65520) {
        // The significand's leading bit, and a carry from rounding, add to the exponent field.
        const int exponent = std::ilogb(std::max(magnitude, 0x1p-14f));
        bits = ((exponent + 14) << 10) +
               static_cast<int>(std::nearbyint(std::ldexp(magnitude, 10 - exponent)));
    }
    return static_cast<std::uint16_t>(bits | (std::signbit(value) ? kHalfSign : 0));
}

float from_half(std::uint16_t bits) {
    const std::uint32_t rest = bits & ~kHalfSign;
    const float magnitude = rest < kHalfInfinity    ? std::bit_cast<float>(rest << 13) * 0x1p112f
                            : rest == kHalfInfinity ? INFINITY
                                                    : NAN;
    return bits & kHalfSign ? -magnitude : magnitude;
}

Embedding::Embedding(std::string_view stored) {
    const auto header = load_little<std::uint32_t>(stored.data());
    kind = static_cast<Kind>(header >> kKindShift);
    dimensions = header & ((1u << kKindShift) - 1);
    stored.remove_prefix(sizeof header);
    values.resize(kind == Kind::kSparse ? stored.size() / 8 : dimensions);
    if (kind == Kind::kVector) stored.copy(reinterpret_cast<char*>(values.data()), 4 * dimensions);
    for (std::size_t i = 0; kind == Kind::kHalf && i < values.size(); ++i)
        values[i] = from_half(load_little<std::uint16_t>(&stored[2 * i]));
    for (std::size_t i = 0; kind == Kind::kSparse && i < values.size(); ++i) {
        indexes.push_back(load_little<std::uint32_t>(&stored[8 * i]));
        values[i] = load_little<float>(&stored[8 * i + 4]);
    }
}

Status Embedding::check_same_dimensions(const Embedding& other) const {
    if (dimensions == other.dimensions) return {};
    return error(SqlState::kDataException, "different {} dimensions {} and {}", name_of(kind),
                 dimensions, other.dimensions);
}

Status Embedding::store(std::string& out, std::int32_t typmod) const {
    TRY(check_dimensions(kind, static_cast<std::int64_t>(dimensions)));
    if (typmod != -1 && std::cmp_not_equal(typmod, dimensions))
        return error(SqlState::kDataException, "expected {} dimensions, not {}", typmod,
                     dimensions);
    append_little(
        out, static_cast<std::uint32_t>(static_cast<std::size_t>(kind) << kKindShift | dimensions));
    const std::size_t start = out.size();
    if (kind != Kind::kSparse) out.append(dimensions * (kind == Kind::kHalf ? 2 : 4), '\0');
    for (std::size_t i = 0; i < values.size(); ++i) {
        const float value = values[i];
        if (!std::isfinite(value))
            return error(SqlState::kDataException, "{} not allowed in {}",
                         std::isnan(value) ? "NaN" : "infinite value", name_of(kind));
        if (kind == Kind::kVector) {
            store_little(&out[start + std::size_t{4} * index(i)], value);
        } else if (kind == Kind::kHalf) {
            const std::uint16_t half = to_half(value);
            if (std::isinf(from_half(half))) {
                std::string text;
                print_float(value, 1, text);
                return error(SqlState::kNumericValueOutOfRange,
                             "\"{}\" is out of range for type halfvec", text);
            }
            store_little(&out[start + std::size_t{2} * index(i)], half);
        } else if (value != 0) {
            append_little(out, index(i));
            append_little(out, value);
            TRY(check_element_count(kind, (out.size() - start) / 8));
        }
    }
    return {};
}

}  // namespace aerolith::embedding
