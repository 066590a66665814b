#pragma once

#include <string>
#include <string_view>
#include <vector>

#include "common/result.h"
#include "types/range/range_type_info.h"
#include "types/type_info.h"

namespace aerolith {

/// The lower or upper bound of a range. A variable-length `value` points into the bytes that the range was read from.
struct RangeBound {
    bool is_lower = true;
    bool is_infinite = true;
    bool is_inclusive = false;
    Datum value;
};

/// A decoded range. The storage format is `type (u32) | flags (u8) | for each finite bound: size (u32) and value`. The
/// flags are those of the wire format. Fixed-width values use their in-memory representation.
struct Range {
    const RangeTypeInfo* facts = nullptr;
    bool is_empty = true;
    RangeBound lower{.is_lower = true}, upper{.is_lower = false};

    const TypeInfo& element() const { return type_info(facts->element); }
};

namespace range_flags {
inline constexpr std::uint8_t kEmpty = 1, kLowerInclusive = 2, kUpperInclusive = 4,
                              kLowerInfinite = 8, kUpperInfinite = 16;
}
std::uint8_t flags_of(const Range& range);
/// Returns a range that is empty, inclusive and infinite as specified by `flags`. The bound values are not set.
Range range_of_flags(const RangeTypeInfo& facts, std::uint8_t flags);

Range load_range(std::string_view stored);
void store_range(const Range& range, std::string& out);

/// Compares two ranges by their lower and then their upper bounds, returning <0, 0 or >0. An empty range sorts first.
int compare_ranges(const Range& a, const Range& b);

/// Builds a range in canonical form, which is [lower, upper) for integers and dates. Fails with 22000 if `lower` is
/// greater than `upper`.
Result<Range> make_range(const RangeTypeInfo& facts, RangeBound lower, RangeBound upper);

bool contains_range(const Range& outer, const Range& inner);
bool do_ranges_overlap(const Range& a, const Range& b);
/// Returns true if the bounds `upper` and `lower` are adjacent: they do not overlap and no value lies between them.
/// `of` supplies the range type.
bool are_bounds_adjacent(const Range& of, RangeBound upper, RangeBound lower);
bool are_ranges_adjacent(const Range& a, const Range& b);
/// Returns the smallest range that contains both `a` and `b`.
Range enclosing_range(const Range& a, const Range& b);
/// Returns the intersection of `a` and `b`.
Range range_intersection(const Range& a, const Range& b);

/// Parses a range literal. Variable-length bound values are stored in `memory`, which must outlive the result.
Result<Range> parse_range(std::string_view text, const RangeTypeInfo& facts,
                          const FormatSettings& settings, std::string& memory);
void print_range(const Range& range, const FormatSettings& settings, std::string& out);
Result<Range> receive_range(std::string_view wire, const RangeTypeInfo& facts, std::string& memory);
void send_range(const Range& range, std::string& out);

}  // namespace aerolith
