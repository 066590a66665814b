#pragma once

#include "common/arena.h"
#include "functions/function.h"
#include "types/numeric/numeric.h"

namespace aerolith {

/// A trivially copyable accumulator for numeric values. The sum is a 128-bit integer at the largest scale seen so far;
/// amounts that do not fit are added to `carried`, an encoded numeric in the arena.
struct NumericSum {
    __int128 sum = 0;
    std::int64_t count = 0;
    std::int32_t scale = 0;
    bool nan = false, positive_infinity = false, negative_infinity = false;
    std::uint32_t carried_size = 0;
    const char* carried = nullptr;

    void fields(auto& archive) {
        archive(sum, count, scale, nan, positive_infinity, negative_infinity);
        archive.bytes(carried, carried_size);
    }

    void add(std::string_view bytes, Arena& arena) {
        if (const std::optional<WideNumeric> wide = WideNumeric::decode(bytes))
            return add_decimals(*wide, 1, arena);
        ++count;
        add_any(decode_numeric(bytes), arena);
    }
    /// Adds `value`, a partial sum, and counts it as `values` input rows.
    void add_decimals(WideNumeric value, std::int64_t values, Arena& arena) {
        count += values;
        __int128 total;
        if (value.scale == scale && !__builtin_add_overflow(sum, value.value, &total)) [[likely]]
            sum = total;
        else
            add_rescaled(value, arena);
    }
    void add_integer(__int128 value, Arena& arena);
    void merge(const NumericSum& other, Arena& arena);
    Numeric total() const;
    /// Returns true if any input was NaN or infinite.
    bool special() const { return nan || positive_infinity || negative_infinity; }

  private:
    void add_rescaled(WideNumeric value, Arena& arena);
    void add_any(const Numeric& value, Arena& arena);
    bool add_scaled(__int128 value, int value_scale);
    void carry(const Numeric& value, Arena& arena);
};

}  // namespace aerolith
