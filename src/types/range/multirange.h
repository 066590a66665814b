#pragma once

#include "types/range/range.h"

namespace aerolith {

/// Ranges in their order, none empty, none touching another. Stored as
/// `type u32 | for each, u32 size and the range`.
struct Multirange {
    const RangeFacts* facts = nullptr;
    std::vector<Range> ranges;
};

Multirange load_multirange(std::string_view stored);
/// Of a value that is one range, or several.
Multirange ranges_of(std::string_view stored);
void store_multirange(const Multirange& ranges, std::string& out);

/// Sorts ranges, and joins those that overlap or touch.
Multirange make_multirange(const RangeFacts& facts, std::vector<Range> ranges);
/// What lies in one of them and not in the other.
Multirange subtract_ranges(const Multirange& from, const Multirange& what);
Multirange common_ranges(const Multirange& a, const Multirange& b);

}  // namespace aerolith
