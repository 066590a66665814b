#include "types/range/range.h"

#include <iterator>

#include "common/assert.h"
#include "common/bytes.h"
#include "types/datetime/calendar.h"
#include "types/range/bound_order.h"
#include "types/type_parts.h"

namespace aerolith {
namespace {

constexpr RangeTypeInfo kRanges[] = {
    {3904, type_oid::kInt4, 4451},      {3906, type_oid::kNumeric, 4532},
    {3908, type_oid::kTimestamp, 4533}, {3910, type_oid::kTimestamptz, 4534},
    {3912, type_oid::kDate, 4535},      {3926, type_oid::kInt8, 4536},
};

/// Advances `value` to the next integer or date.
template <class T>
Status step_up(Datum& value, std::string_view type) {
    T next = 0;
    if (__builtin_add_overflow(value.as<T>(), T{1}, &next))
        return error(SqlState::kNumericValueOutOfRange, "{} out of range", type);
    value = Datum::of(next);
    return {};
}

/// Dates are stepped as 32-bit integers. Infinite dates never get here (see is_whole()).
Status step_up(const TypeInfo& element, Datum& value) {
    return element.oid == type_oid::kInt8 ? step_up<std::int64_t>(value, "bigint")
                                          : step_up<std::int32_t>(value, "integer");
}

bool is_whole(const TypeInfo& element, const RangeBound& bound) {
    if (bound.is_infinite) return false;
    if (element.oid == type_oid::kInt4 || element.oid == type_oid::kInt8) return true;
    if (element.oid != type_oid::kDate) return false;
    return !is_infinite_date(bound.value.as<std::int32_t>());
}

Range empty_range(const RangeTypeInfo& facts) {
    return {.facts = &facts};
}

}  // namespace

const RangeTypeInfo* find_range_type(Oid type) {
    for (const RangeTypeInfo& facts : kRanges)
        if (facts.range == type || facts.multirange == type) return &facts;
    const TypeInfo* info = type < kFirstUserOid ? nullptr : find_type(type);
    if (!info || (info->kind != 'r' && info->kind != 'm')) return nullptr;
    return &static_cast<const UserRangeType*>(info)->facts;
}

std::uint8_t flags_of(const Range& range) {
    using namespace range_flags;
    if (range.is_empty) return kEmpty;
    int flags = 0;
    if (range.lower.is_inclusive) flags |= kLowerInclusive;
    if (range.upper.is_inclusive) flags |= kUpperInclusive;
    if (range.lower.is_infinite) flags |= kLowerInfinite;
    if (range.upper.is_infinite) flags |= kUpperInfinite;
    return static_cast<std::uint8_t>(flags);
}

Range range_of_flags(const RangeTypeInfo& facts, std::uint8_t flags) {
    using namespace range_flags;
    Range range{.facts = &facts, .is_empty = (flags & kEmpty) != 0};
    if (range.is_empty) return range;
    range.lower.is_infinite = flags & kLowerInfinite;
    range.upper.is_infinite = flags & kUpperInfinite;
    range.lower.is_inclusive = (flags & kLowerInclusive) && !range.lower.is_infinite;
    range.upper.is_inclusive = (flags & kUpperInclusive) && !range.upper.is_infinite;
    return range;
}

Range load_range(std::string_view stored) {
    const RangeTypeInfo* facts = find_range_type(load_little<Oid>(stored.data()));
    ASSERT(facts);
    stored.remove_prefix(sizeof(Oid));
    Range range = range_of_flags(*facts, static_cast<std::uint8_t>(stored[0]));
    stored.remove_prefix(1);
    for (RangeBound* bound : {&range.lower, &range.upper}) {
        if (range.is_empty || bound->is_infinite) continue;
        const auto size = load_little<std::uint32_t>(stored.data());
        bound->value = datum_of_bytes(range.element().physical, stored.substr(sizeof size, size));
        stored.remove_prefix(sizeof size + size);
    }
    return range;
}

void store_range(const Range& range, std::string& out) {
    append_little(out, range.facts->range);
    out += static_cast<char>(flags_of(range));
    for (const RangeBound* bound : {&range.lower, &range.upper})
        if (!range.is_empty && !bound->is_infinite)
            append_sized_datum(range.element().physical, bound->value, out);
}

int compare_ranges(const Range& a, const Range& b) {
    if (a.is_empty || b.is_empty)
        return static_cast<int>(b.is_empty) - static_cast<int>(a.is_empty);
    const int order = BoundOrder(*a.facts).compare(a.lower, b.lower);
    return order ? order : BoundOrder(*a.facts).compare(a.upper, b.upper);
}

Result<Range> make_range(const RangeTypeInfo& facts, RangeBound lower, RangeBound upper) {
    const TypeInfo& element = type_info(facts.element);
    const BoundOrder bounds(facts);
    if (!lower.is_infinite && !upper.is_infinite) {
        const auto compare = [&]() -> Result<int> {
            return bounds.compare(lower.value, upper.value);
        };
        const int order = TRY(catch_bound_failure(compare));
        if (order > 0)
            return Error(SqlState::kDataException,
                         "range lower bound must be less than or equal to range upper bound");
        if (order == 0 && !(lower.is_inclusive && upper.is_inclusive)) return empty_range(facts);
    }
    if (facts.range >= kFirstUserOid) return Range{&facts, false, lower, upper};
    if (is_whole(element, lower) && !lower.is_inclusive) {
        TRY(step_up(element, lower.value));
        lower.is_inclusive = true;
    }
    if (is_whole(element, upper) && upper.is_inclusive) {
        TRY(step_up(element, upper.value));
        upper.is_inclusive = false;
    }
    const bool has_ends = !lower.is_infinite && !upper.is_infinite;
    if (has_ends && !upper.is_inclusive && element.compare(lower.value, upper.value) >= 0)
        return empty_range(facts);
    return Range{&facts, false, lower, upper};
}

bool contains_range(const Range& outer, const Range& inner) {
    if (inner.is_empty) return true;
    if (outer.is_empty) return false;
    return BoundOrder(*outer.facts).compare(outer.lower, inner.lower) <= 0 &&
           BoundOrder(*outer.facts).compare(outer.upper, inner.upper) >= 0;
}

bool do_ranges_overlap(const Range& a, const Range& b) {
    if (a.is_empty || b.is_empty) return false;
    return BoundOrder(*a.facts).compare(a.lower, b.upper) <= 0 &&
           BoundOrder(*a.facts).compare(b.lower, a.upper) <= 0;
}

bool are_bounds_adjacent(const Range& of, RangeBound upper, RangeBound lower) {
    if (upper.is_infinite || lower.is_infinite) return false;
    const int order = BoundOrder(*of.facts).compare(upper.value, lower.value);
    if (order == 0) return upper.is_inclusive != lower.is_inclusive;
    if (order > 0 || of.facts->range >= kFirstUserOid) return false;
    // Build the range between the two bounds. It is empty if no discrete value lies in it.
    upper = {.is_lower = true,
             .is_infinite = false,
             .is_inclusive = !upper.is_inclusive,
             .value = upper.value};
    lower = {.is_lower = false,
             .is_infinite = false,
             .is_inclusive = !lower.is_inclusive,
             .value = lower.value};
    const Result<Range> between = make_range(*of.facts, upper, lower);
    return between.ok() && between->is_empty;
}

bool are_ranges_adjacent(const Range& a, const Range& b) {
    if (a.is_empty || b.is_empty) return false;
    return are_bounds_adjacent(a, a.upper, b.lower) || are_bounds_adjacent(a, b.upper, a.lower);
}

Range enclosing_range(const Range& a, const Range& b) {
    if (a.is_empty) return b;
    if (b.is_empty) return a;
    Range around = a;
    if (BoundOrder(*a.facts).compare(b.lower, a.lower) < 0) around.lower = b.lower;
    if (BoundOrder(*a.facts).compare(b.upper, a.upper) > 0) around.upper = b.upper;
    return around;
}

Range range_intersection(const Range& a, const Range& b) {
    if (!do_ranges_overlap(a, b)) return empty_range(*a.facts);
    Range common = a;
    if (BoundOrder(*a.facts).compare(b.lower, a.lower) > 0) common.lower = b.lower;
    if (BoundOrder(*a.facts).compare(b.upper, a.upper) < 0) common.upper = b.upper;
    return common;
}

}  // namespace aerolith
