#include <cstring>

#include "functions/aggregate/aggregate_state.h"
#include "functions/families.h"
#include "types/bits/bits.h"

namespace aerolith {
namespace {

enum class BitOperation { kAnd, kOr, kXor };

/// State of bit_and, bit_or and bit_xor: a copy of the first value, combined in place with the others, which must have
/// the same length.
template <BitOperation fold>
struct BitStringAccumulator {
    char* stored = nullptr;
    std::size_t size = 0;

    Status add_stored(std::string_view value, Arena& arena) {
        if (!stored) {
            size = value.size();
            stored = static_cast<char*>(arena.allocate(size, 1));
            std::memcpy(stored, value.data(), size);
            return {};
        }
        constexpr std::size_t kHeader = sizeof(std::uint32_t);
        if (std::memcmp(stored, value.data(), kHeader) != 0) {
            constexpr std::string_view kNames[] = {"AND", "OR", "XOR"};
            return error(SqlState::kStringDataLengthMismatch,
                         "cannot {} bit strings of different sizes",
                         kNames[static_cast<std::size_t>(fold)]);
        }
        for (std::size_t i = kHeader; i < size; ++i) {
            const char a = stored[i], b = value[i];
            stored[i] = static_cast<char>(fold == BitOperation::kAnd  ? a & b
                                          : fold == BitOperation::kOr ? a | b
                                                                      : a ^ b);
        }
        return {};
    }
    Status add(const VectorView* arguments, std::size_t row, Arena& arena) {
        return add_stored(arguments[0].get<std::string_view>(row), arena);
    }
    Status merge(const BitStringAccumulator& other, Arena& arena) {
        return other.stored ? add_stored({other.stored, other.size}, arena) : Status();
    }
    void finish(Vector& out, std::size_t row) const {
        if (stored)
            out.set(row, Datum::of(std::string_view(stored, size)));
        else
            out.set_null(row);
    }
};

constexpr AggregateSpec kBitAggregates[] = {
    aggregate(2242, "bit_and(bit) -> bit", kAggregateCode<BitStringAccumulator<BitOperation::kAnd>>,
              "Bitwise AND of the non-null input values."),
    aggregate(2243, "bit_or(bit) -> bit", kAggregateCode<BitStringAccumulator<BitOperation::kOr>>,
              "Bitwise OR of the non-null input values."),
    aggregate(6167, "bit_xor(bit) -> bit", kAggregateCode<BitStringAccumulator<BitOperation::kXor>>,
              "Bitwise exclusive OR of the non-null input values."),
};

}  // namespace

std::span<const AggregateSpec> bit_string_aggregates() {
    return kBitAggregates;
}

}  // namespace aerolith
