#pragma once

#include "types/range/range.h"

namespace aerolith {

/// A decoded multirange: a sorted list of non-empty ranges that neither overlap nor are adjacent. The storage format is
/// `type (u32) | for each range: size (u32) and the range`.
struct Multirange {
    const RangeTypeInfo* facts = nullptr;
    std::vector<Range> ranges;
};

Multirange load_multirange(std::string_view stored);
/// Decodes a stored range or multirange value as a Multirange.
Multirange ranges_of(std::string_view stored);
void store_multirange(const Multirange& ranges, std::string& out);

/// Builds a multirange by dropping empty ranges, sorting the rest and merging those that overlap or are adjacent.
Multirange make_multirange(const RangeTypeInfo& facts, std::vector<Range> ranges);
/// Returns the set difference `from` - `what`.
Multirange subtract_ranges(const Multirange& from, const Multirange& what);
/// Returns the intersection of `a` and `b`.
Multirange multirange_intersection(const Multirange& a, const Multirange& b);

/// Compares two multiranges range by range, returning <0, 0 or >0.
int compare_multiranges(const Multirange& a, const Multirange& b);

}  // namespace aerolith
