#include "types/range/multirange.h"

#include <algorithm>

#include <list>
#include "common/assert.h"
#include "common/bytes.h"
#include "common/stop_point.h"
#include "types/range/bound_order.h"

namespace aerolith {

Multirange load_multirange(std::string_view stored) {
    Multirange loaded{find_range_type(load_little<Oid>(stored.data())), {}};
    ASSERT(loaded.facts);
    stored.remove_prefix(sizeof(Oid));
    while (!stored.empty()) {
        const auto size = load_little<std::uint32_t>(stored.data());
        loaded.ranges.push_back(load_range(stored.substr(sizeof size, size)));
        stored.remove_prefix(sizeof size + size);
    }
    return loaded;
}

Multirange ranges_of(std::string_view stored) {
    const RangeTypeInfo* facts = find_range_type(load_little<Oid>(stored.data()));
    if (load_little<Oid>(stored.data()) == facts->multirange) return load_multirange(stored);
    return make_multirange(*facts, {load_range(stored)});
}

void store_multirange(const Multirange& ranges, std::string& out) {
    append_little(out, ranges.facts->multirange);
    for (const Range& range : ranges.ranges) {
        std::string stored;
        store_range(range, stored);
        append_little(out, static_cast<std::uint32_t>(stored.size()));
        out += stored;
    }
}

Multirange make_multirange(const RangeTypeInfo& facts, std::vector<Range> ranges) {
    std::erase_if(ranges, [](const Range& range) { return range.is_empty; });
    const auto less = [](const Range& a, const Range& b) {
        stop_point();
        return compare_ranges(a, b) < 0;
    };
    if (contains_user_order(facts.range)) {
        // Unlike stable_sort(), merging lists stays within bounds if the function contradicts itself.
        std::list<Range> sorted(ranges.begin(), ranges.end());
        sorted.sort(less);
        ranges.assign(sorted.begin(), sorted.end());
    } else {
        std::ranges::stable_sort(ranges, less);
    }
    Multirange made{&facts, {}};
    for (const Range& range : ranges) {
        const bool joins = !made.ranges.empty() && (do_ranges_overlap(made.ranges.back(), range) ||
                                                    are_ranges_adjacent(made.ranges.back(), range));
        if (joins)
            made.ranges.back() = enclosing_range(made.ranges.back(), range);
        else
            made.ranges.push_back(range);
    }
    return made;
}

Multirange multirange_intersection(const Multirange& a, const Multirange& b) {
    Multirange common{a.facts, {}};
    auto left = a.ranges.begin(), right = b.ranges.begin();
    while (left != a.ranges.end() && right != b.ranges.end()) {
        const Range both = range_intersection(*left, *right);
        if (!both.is_empty) common.ranges.push_back(both);
        ++(BoundOrder(*left->facts).compare(left->upper, right->upper) < 0 ? left : right);
    }
    return common;
}

Multirange subtract_ranges(const Multirange& from, const Multirange& what) {
    // Intersect with the complement of `what`: the gaps before, between and after its ranges.
    std::vector<Range> outside;
    Range gap{.facts = from.facts, .is_empty = false};
    auto turned = [](RangeBound bound) {
        bound.is_lower = !bound.is_lower;
        bound.is_inclusive = !bound.is_infinite && !bound.is_inclusive;
        return bound;
    };
    bool is_open = true;
    for (const Range& range : what.ranges) {
        gap.upper = turned(range.lower);
        if (!range.lower.is_infinite) outside.push_back(gap);
        gap.lower = turned(range.upper);
        is_open = !range.upper.is_infinite;
    }
    gap.upper = {.is_lower = false};
    if (is_open) outside.push_back(gap);
    return multirange_intersection(from, {from.facts, std::move(outside)});
}

int compare_multiranges(const Multirange& a, const Multirange& b) {
    const std::size_t common = std::min(a.ranges.size(), b.ranges.size());
    for (std::size_t i = 0; i < common; ++i)
        if (int order = compare_ranges(a.ranges[i], b.ranges[i])) return order;
    return a.ranges.size() < b.ranges.size() ? -1 : a.ranges.size() > b.ranges.size();
}

}  // namespace aerolith
